-- Writes new items of 100 bytes strongly. Each thread sends RATE requests a second, or as many as it can if that is 0.
dofile(debug.getinfo(1, "S").source:match("@(.*/)") .. "requests.lua")

local ffi = require("ffi")
ffi.cdef("typedef struct { long seconds, microseconds; } moment; int gettimeofday(moment *, void *);")
local moment = ffi.new("moment")
local rate, seed = tonumber(os.getenv("RATE")), os.getenv("SEED")
local put = "PUT /api/v1/tables/t/items/%d-%s-%d?consistency=strong HTTP/1.1\r\nHost: h\r\nContent-Length: 100\r\n\r\n"
    .. '{"fill":"' .. string.rep("x", 89) .. '"}'
local count, due = 0, nil

function request()
    count = count + 1
    return put:format(count, seed, first or 0)
end

if rate > 0 then
    function delay()
        ffi.C.gettimeofday(moment, nil)
        local now = tonumber(moment.seconds) * 1000 + tonumber(moment.microseconds) / 1000
        due = (due or now) + 1000 / rate
        return math.max(0, due - now)
    end
end
