-- Puts orders of 191 bytes, each for a random customer and with a new time, so that every overwrite moves its item in
-- the index. A file of requests would repeat its keys and values. The requests overwrite the first KEYS items in a
-- scattered order; with KEYS=0, each has a new key. The last line of the output has the form of requests.lua.
local keys = tonumber(os.getenv("KEYS"))
local form = "PUT /api/v1/tables/load/items/item-%08d HTTP/1.1\r\nHost: hedgehog\r\nContent-Length: 191\r\n\r\n" ..
    '{"customer":"c%010d","placed":%d,"fill":"%s"}'
local sent = 0
local digits = {}

for index = 1, 65536 do
    digits[index] = string.format("%04x", math.random(0, 65535))
end
local fill = table.concat(digits)

function request()
    sent = sent + 1
    -- The factor is a prime, so no key is repeated before all others have been used.
    local key = sent * 15485863 % (keys > 0 and keys or 100000000)
    local start = math.random(#fill - 135)
    return string.format(form, key, math.random(100000) * 20000, 1100000000 + sent, fill:sub(start, start + 134))
end

dofile(debug.getinfo(1, "S").source:match("^@(.*/)") .. "summary.lua")
