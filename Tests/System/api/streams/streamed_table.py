"""A table with a stream, for tests in which requests may fail for a while."""

from harness.checks import wait_until
from harness.dynamo import Caller, definition, result_of
from harness.dynamo_values import item, puts
from harness.streams import Consumer, stream


class RepeatingCaller(Caller):
    """Repeats a request that has failed for lack of a quorum or of time, as an SDK does."""

    def attempt(self, operation, body, headers=None):
        def answers():
            answer = Caller.attempt(self, operation, body, headers)
            return [answer] if answer.status < 500 and result_of(answer) != "ThrottlingException" else []

        return wait_until(answers, f"{operation} is answered")[0]


class StreamedTable:
    """All requests go to one node."""

    def __init__(self, node, table):
        self.caller, self.table = RepeatingCaller(node), table
        self.caller.attempt("CreateTable", definition(table, id="S") | stream())
        self.arn = self.caller.call("DescribeTable", TableName=table)["Table"]["LatestStreamArn"]

    def consumer(self, start="TRIM_HORIZON"):
        return Consumer(lambda: self.caller, self.arn, start)

    def write(self, prefix, count=24):
        """Returns the keys that it has put."""
        keys = [f"{prefix}-{number}" for number in range(count)]
        requests = puts(item(id=key) for key in keys)
        while requests:
            left = self.caller.call("BatchWriteItem", RequestItems={self.table: requests[:25]})["UnprocessedItems"]
            requests = left.get(self.table, []) + requests[25:]
        return keys

    def results(self, consumer):
        return {result_of(self.caller.attempt("GetRecords", {"ShardIterator": iterator}))
                for iterator in consumer.iterators.values()}


def keys_of(consumer):
    return sorted(record["dynamodb"]["Keys"]["id"]["S"] for record in consumer.records)


def read(consumer, keys):
    consumer.read_until(lambda: set(keys) <= set(keys_of(consumer)), f"the stream has {keys[0]} and the others")
    return keys_of(consumer)
