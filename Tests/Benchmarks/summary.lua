-- Prints the last line of a run of wrk, which generators.py parses.
function done(summary, latency)
    local errors = summary.errors
    print(string.format("%d %d %d %d %d %d", summary.requests,
        errors.connect + errors.read + errors.write + errors.status + errors.timeout, summary.duration,
        latency:percentile(50), latency:percentile(99), latency:percentile(99.9)))
end
