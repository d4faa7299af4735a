"""Random reads and writes whose keys the generator chooses as it runs: a file of requests would fit into a cache.

With Zipf's law, rank k has the weight of the area under x^-0.99 from k - 0.5 to k + 0.5, and rank 1 has its exact
weight. This is within 3 % of the law, and its inverse is one expression, which workload.lua and pgbench evaluate, too.
pgbench's own function needs an exponent above 1.
"""

from collections import namedtuple

from traffic import ZIPF_EXPONENT

CLIENTS = 64
# Multiplication by this prime scatters the ranks over the keys. The products are exact in Lua's doubles.
SCRAMBLE = 15_485_863

# For u uniform in [0, 1), the rank is (low + u * width) ^ power, rounded.
Ranks = namedtuple("Ranks", "low width power")


class Workload(namedtuple("Workload", "write_share is_zipf reads_first", defaults=(False, False))):
    """A write replaces the whole item. With `reads_first`, it is one operation together with a read of that item."""

    def ranks(self, items):
        rise = 1 - ZIPF_EXPONENT if self.is_zipf else 1
        low = 1.5 ** rise - rise
        return Ranks(low, (items + 0.5) ** rise - low, 1 / rise)

    def numbers(self, items, generator):
        low, width, power = self.ranks(items)
        while True:
            yield round((low + generator.random() * width) ** power) * SCRAMBLE % items

    @property
    def requests_per_operation(self):
        return 1 + self.write_share * self.reads_first


READS, WRITES = Workload(0), Workload(1)
