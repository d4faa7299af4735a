-- Like requests.lua, but each request gets its own amz-sdk-invocation-id and ClientRequestToken, as from an SDK.
dofile(debug.getinfo(1, "S").source:match("^@(.*/)") .. "requests.lua")

local MARK = "############"
local prepared = request
local source = assert(io.open("/dev/urandom", "rb"))
local prefix = string.format("%02x%02x%02x", source:read(3):byte(1, 3))
local sent = 0
source:close()

function request()
    local text = prepared()
    local from, to = text:find(MARK, 1, true)
    sent = (sent + 1) % 0x1000000
    while from do
        text = text:sub(1, from - 1) .. prefix .. string.format("%06x", sent) .. text:sub(to + 1)
        from, to = text:find(MARK, to, true)
    end
    return text
end
