import FuzzHarness

fuzz { start, count in
    withBytes(start, count) { bytes in
        checkExpression(bytes)
        checkInPlace(bytes)
    }
}
