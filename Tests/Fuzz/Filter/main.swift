import FuzzHarness

fuzz { start, count in
    withBytes(start, count, checkFilter)
    withBytes(start, count, checkToken)
}
