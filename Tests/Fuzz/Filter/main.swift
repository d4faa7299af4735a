import FuzzHarness

fuzz { start, count in
    _ = withBytes(start, count, checkFilter)
    return withBytes(start, count, checkToken)
}
