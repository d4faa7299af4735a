"""One client puts rising numbers into a few items, and `hedgehogctl trigger` runs a handler for their changes."""

from collections import namedtuple

from harness.dynamo_values import item
from harness.streams import stream
from harness.triggers import Trigger
from workloads.workload import Goal, Unserved, Workload

TABLE, KEYS = "triggering", 8

# The numbers of the acknowledged and of the refused puts, and those that the handler has got, each in their order.
Recorded = namedtuple("Recorded", "written refused handled")


class TriggeredHandler(Workload):
    promise = "the handler gets each change, and the first deliveries of an item keep their order"
    goals = {"put": Goal(3), "delivery": Goal(1)}

    def start(self):
        self.written, self.refused = [], []
        self.members.create(TABLE, stream(), id="S")
        self.trigger = Trigger(self.members, TABLE, self.campaign.test.folder)
        self.campaign.test.at_end(self.trigger.end)
        self.nodes = self.members.nodes
        self.runner = self.trigger.start()
        self.notes_bytes = 0
        self.spawn(self.put, 0.05)
        self.spawn(self.delivery, 0.1)

    def put(self, client):
        number = next(self.numbers)
        try:
            client.call("PutItem", TableName=TABLE, Item=item(id=str(number % KEYS), n=number))
        except Unserved as failure:
            self.refused += [] if failure.may_apply else [number]
            raise
        self.written.append(number)

    def delivery(self, _):
        earlier = self.notes_bytes
        self.notes_bytes = self.trigger.notes.stat().st_size
        if self.notes_bytes == earlier:
            self.last_refusal = self.runner.text[-300:]
            raise Unserved

    def after_fault(self, _):
        """A runner knows only the nodes that it was started with."""
        if self.nodes != self.members.nodes:
            self.expect(self.runner.stop() == 0, "the runner ends in order, to get the new members")
            self.nodes = self.members.nodes
            self.runner = self.trigger.start()

    def stop(self):
        super().stop()
        self.wait_until(lambda: set(self.written) <= set(self.trigger.handled()), "the handler catches up")
        self.expect(self.runner.stop() == 0, "the runner ends in order")

    def history(self):
        return Recorded(self.written, self.refused, self.trigger.handled())

    @staticmethod
    def violations(recorded):
        written, handled = set(recorded.written), dict.fromkeys(recorded.handled)
        yield from (f"put {number} is not delivered" for number in written if number not in handled)
        yield from (f"the refused put {number} is delivered" for number in recorded.refused if number in handled)
        for key in range(KEYS):
            # A put without an answer may take effect later.
            own = [number for number in handled if number % KEYS == key and number in written]
            if own != sorted(own):
                yield f"item {key} has its first deliveries in the order {own}"

    @staticmethod
    def forgeries(recorded):
        first = recorded.written[0]
        yield "a lost change", recorded._replace(handled=[number for number in recorded.handled if number != first])
        yield "a refused change", recorded._replace(refused=[first])
        yield "a wrong order", recorded._replace(handled=recorded.handled[::-1])
