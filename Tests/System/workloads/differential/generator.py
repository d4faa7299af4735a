"""The sequence of cases for a seed. It does not depend on any answer."""

import itertools
from random import Random

from workloads.differential import invalid_requests, item_requests, moto_errors, page_requests, transaction_requests
from workloads.differential.case import Case, Refusal, Undecided

# The generator and the weight of each operation.
OPERATIONS = {
    "PutItem": (item_requests.put_or_delete_item, 14), "DeleteItem": (item_requests.put_or_delete_item, 6),
    "UpdateItem": (item_requests.update_item, 36), "GetItem": (item_requests.get_item, 10),
    "BatchWriteItem": (item_requests.batch_write_item, 3), "BatchGetItem": (item_requests.batch_get_item, 3),
    "Query": (page_requests.query, 19), "Scan": (page_requests.scan, 9),
    "TransactWriteItems": (transaction_requests.transact_write_items, 14),
    "TransactGetItems": (transaction_requests.transact_get_items, 3),
}
# At the default size, this share is enough to send each invalid request.
INVALID_SHARE = 0.07


def invalid_cases(random):
    requests = [(mistake, *request) for mistake, listed in invalid_requests.MISTAKES.items() for request in listed]
    random.shuffle(requests)
    for mistake, operation, body in itertools.cycle(requests):
        case = Case(random, operation)
        case.body = body
        case.expected = (Refusal("ResourceNotFoundException") if mistake == "missing table" else Refusal()).result
        case.is_invalid_write = operation in (*invalid_requests.WRITES, "BatchWriteItem")
        case.note(moto_errors.unchecked(mistake), operation in moto_errors.UNCHECKED.get(mistake, ()))
        yield case


def cases(seed, tables):
    """Yields cases without end. The items of `tables` are those after the last case."""
    random = Random(seed)
    invalid = invalid_cases(random)
    operations = [operation for operation, (_, weight) in OPERATIONS.items() for _ in range(weight)]
    while True:
        if random.random() < INVALID_SHARE:
            yield next(invalid)
        case = Case(random, random.choice(operations))
        try:
            case.expected = {"status": 200, **OPERATIONS[case.operation][0](case, tables)}
        except Refusal as refusal:
            case.expected = refusal.result
        except Undecided:
            continue
        yield case
