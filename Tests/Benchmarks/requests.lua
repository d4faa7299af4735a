-- Sends the requests of the file REQUESTS, which traffic.py writes, again and again. Without that variable, wrk sends
-- its own constant request. Threads use the PORTS in turn. The last line of the output has the form of OpenLoop/main.c.
local path = os.getenv("REQUESTS")
local ports = {}
local threads = 0
local requests = {}
local index = 0

for port in os.getenv("PORTS"):gmatch("%d+") do
    ports[#ports + 1] = port
end

function setup(thread)
    thread.addr = wrk.lookup(wrk.host, ports[threads % #ports + 1])[1]
    -- Threads start at different requests, so that they do not request the same item at the same time.
    thread:set("first", threads * 2711)
    threads = threads + 1
end

if path then
    function init(arguments)
        local file = assert(io.open(path, "rb"))
        for length in file:lines() do
            requests[#requests + 1] = file:read(tonumber(length))
        end
        file:close()
        index = first
    end

    function request()
        index = index % #requests + 1
        return requests[index]
    end
end

dofile(debug.getinfo(1, "S").source:match("^@(.*/)") .. "summary.lua")
