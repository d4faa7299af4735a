-- Sends the reads and writes that workload.py describes. A script of wrk cannot choose the connection, so the write of
-- a read-modify-write is the request after its read, on any connection.
local function setting(name)
    return assert(tonumber(os.getenv(name)), name)
end

local items, item_bytes, scramble = setting("ITEMS"), setting("ITEM_BYTES"), setting("SCRAMBLE")
local low, width, power = setting("LOW"), setting("WIDTH"), setting("POWER")
local write_share, reads_first = setting("WRITE_SHARE"), setting("READS_FIRST") == 1
local head = os.getenv("ITEMS_PATH") .. "/item-%08d HTTP/1.1\r\nHost: hedgehog\r\n"
local get = "GET " .. head .. "\r\n"
local put = "PUT " .. head .. "Content-Length: " .. item_bytes .. '\r\n\r\n{"fill":"%s"}'
local fill_bytes = item_bytes - #'{"fill":""}'
local fill, pending

function init()
    math.randomseed(setting("SEED"))
    local file = assert(io.open(os.getenv("FILL"), "rb"))
    fill = file:read("*a")
    file:close()
end

local function write(number)
    local start = math.random(#fill - fill_bytes)
    return put:format(number, fill:sub(start, start + fill_bytes - 1))
end

function request()
    if pending then
        local number = pending
        pending = nil
        return write(number)
    end
    local number = math.floor((low + math.random() * width) ^ power + 0.5) * scramble % items
    if math.random() < write_share then
        if not reads_first then
            return write(number)
        end
        pending = number
    end
    return get:format(number)
end

dofile(debug.getinfo(1, "S").source:match("^@(.*/)") .. "summary.lua")
