-- Increments ITEMS items of TABLE in turn. If KEY_PREFIX is not empty, each request has a new Idempotency-Key.
local items, prefix = tonumber(os.getenv("ITEMS")), os.getenv("KEY_PREFIX")
local body = '{"pointer":"/n"}'
local form = "POST /api/v1/tables/" .. os.getenv("TABLE") .. "/items/item-%08d/increment HTTP/1.1\r\n" ..
    "Host: hedgehog\r\n%sContent-Length: " .. #body .. "\r\n\r\n" .. body
local sent = 0

function request()
    sent = sent + 1
    local key = prefix == "" and "" or string.format("Idempotency-Key: %s-%d\r\n", prefix, sent)
    return form:format(sent * 7919 % items, key)
end

dofile(debug.getinfo(1, "S").source:match("^@(.*/)") .. "summary.lua")
