"""Checks the answers of a store before it is timed, because a load generator sees only that a request succeeded.

A store has `answer(operation, marks)`. It sends the request that its generator sends, and returns the orders in the
answer as plain values.
"""

import random

from application import (BATCH_MARKS, CHANGES, CUSTOMER_MARK, FIRST_NUMBER, ORDER_MARK, PROJECTION, SCAN_ITEMS,
                         SELLER_MARK, WANTED_STATUS, filled_value, joined)
from harness.checks import CheckFailed

# The table ends within a page of at most four customers, so the scan from one of five has a full page.
SAMPLED_CUSTOMERS = 5


def orders_read(book, operation, marks):
    """Returns the right answer to a read of the orders as they were loaded."""
    shape = book.shape
    first = marks[CUSTOMER_MARK] * shape.orders_each
    if operation == "get":
        return [book.order(first + marks[ORDER_MARK])]
    if operation == "batch":
        orders = [book.order(marks[mark] * shape.orders_each + place) for place, mark in enumerate(BATCH_MARKS)]
        return sorted(orders, key=joined)
    if operation == "index":
        orders = sorted(map(book.order, book.numbers[marks[SELLER_MARK]::book.customers]),
                        key=lambda order: order["placed"])
    else:
        orders = [book.order(first + place) for place in range(shape.orders_each)]
    if shape.is_descending:
        orders.reverse()
    if operation == "filter":
        return [{name: order[name] for name in PROJECTION} for order in orders if order["status"] == WANTED_STATUS]
    return orders[:shape.limit]


def found_and_wanted(store, book, operation, marks):
    if operation == "put":
        store.answer(operation, marks)
        return store.answer("get", marks), [filled_value(book.templates[0], marks)]
    if operation == "update":
        before, = store.answer("get", marks)
        store.answer(operation, marks)
        return store.answer("get", marks), [before | filled_value(CHANGES, marks)]
    found = store.answer(operation, marks)
    if operation == "scan":  # each store has its own order of the keys
        keys = dict.fromkeys((number_in(order["customer"]), number_in(order["order"])) for order in found)
        return found, [book.order(customer * book.shape.orders_each + place) for customer, place in keys]
    return sorted(found, key=joined) if operation == "batch" else found, orders_read(book, operation, marks)


def number_in(name):
    return int(name.partition("-")[2]) - FIRST_NUMBER


def check_answers(store, book, operation):
    generator, longest = random.Random(operation), 0
    for customer in range(SAMPLED_CUSTOMERS):
        marks = book.random_marks(generator) | {CUSTOMER_MARK: customer}
        found, wanted = found_and_wanted(store, book, operation, marks)
        if found != wanted:
            raise CheckFailed(f"{operation} on {store.name} gave {len(found)} orders, {str(found)[:1500]}, "
                              f"in place of {len(wanted)}, {str(wanted)[:1500]}")
        longest = max(longest, len(found))
    if operation == "scan" and longest != SCAN_ITEMS:
        raise CheckFailed(f"the longest page of a scan on {store.name} has {longest} orders, and not {SCAN_ITEMS}")
