"""Percentiles of measured values."""


def percentile(values, share):
    """Returns the least of the values that more than `share` of them do not exceed, or the greatest for a share of 1.
    There must be at least one."""
    ordered = sorted(values)
    return ordered[min(len(ordered) - 1, int(len(ordered) * share))]
