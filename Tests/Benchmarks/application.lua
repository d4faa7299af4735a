-- Like dynamodb.lua, and fills the marks that application.py describes with random numbers.
dofile(debug.getinfo(1, "S").source:match("^@(.*/)") .. "dynamodb.lua")

local FIRST_NUMBER, MARK_BYTES = 100000, 6
local ranges = {c = tonumber(os.getenv("CUSTOMERS")), o = tonumber(os.getenv("ORDERS_EACH"))}
local read_requests, template = init, request

function init(arguments)
    read_requests(arguments)
    math.randomseed(first + tonumber(os.getenv("SEED")))
end

function request()
    local text, pieces, numbers, rest = template(), {}, {}, 1
    local from = text:find("~", rest, true)
    while from do
        local mark = text:sub(from, from + MARK_BYTES - 1)
        numbers[mark] = numbers[mark] or FIRST_NUMBER + math.random(ranges[mark:sub(2, 2)]) - 1
        pieces[#pieces + 1] = text:sub(rest, from - 1)
        pieces[#pieces + 1] = numbers[mark]
        rest = from + MARK_BYTES
        from = text:find("~", rest, true)
    end
    pieces[#pieces + 1] = text:sub(rest)
    return table.concat(pieces)
end
