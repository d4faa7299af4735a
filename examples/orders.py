#!/usr/bin/env python3
"""An order service on HedgehogDB: it lists a customer's orders newest first, and a repeated order takes stock once.

Usage: examples/orders.py [URL ...]

Start a cluster with `make run-cluster` first. The program uses a client that is generated from the OpenAPI document:

    pip install openapi-python-client
    openapi-python-client generate --url http://127.0.0.1:8081/openapi.json --meta none \
        --output-path examples/hedgehog_client

The generator warns that it does not support the NDJSON bodies of import and export, which this program does not use.
"""

import itertools
import sys
import time
import uuid
from collections.abc import Iterator
from types import ModuleType
from typing import Any

import httpx
from hedgehog_client import Client
from hedgehog_client.api.indexes import put_index, query_index
from hedgehog_client.api.items import get_item, increment_item, patch_item, put_item
from hedgehog_client.api.tables import create_table
from hedgehog_client.models import ErrorCode, Increment, Item, MergePatch, NewIndex, NewTable, Query

CLIENTS = itertools.cycle(Client(url, timeout=httpx.Timeout(10), raise_on_unexpected_status=True)
                          for url in sys.argv[1:] or ["http://127.0.0.1:8081"])
ORDERS, STOCK = "shop_orders", "shop_stock"
GIVE_UP_SECONDS = 60


def call(operation: ModuleType, *path: str, allow: ErrorCode | None = None, **arguments: Any) -> Any:
    """Tries one node after another until one answers. Raises every error except the one whose code is `allow`."""
    deadline = time.monotonic() + GIVE_UP_SECONDS
    while time.monotonic() < deadline:
        try:
            response = operation.sync_detailed(*path, client=next(CLIENTS), **arguments)
        except httpx.TransportError as error:
            problem = str(error)
        else:
            if response.status_code < 300 or response.parsed.code == allow:
                return response.parsed
            problem = response.parsed.error
            if response.status_code != 503:
                break
        time.sleep(0.2)
    raise RuntimeError(f"{operation.__name__}: {problem}")


def create_tables() -> None:
    for name in (ORDERS, STOCK):
        table = NewTable.from_dict({"name": name, "consistency": "strong"})
        call(create_table, body=table, allow=ErrorCode.TABLE_EXISTS)
    # The first field selects the orders, and the second sorts them. Queries get 503 until the index is built.
    call(put_index, ORDERS, "by_customer", body=NewIndex(fields=["/customer", "/placed"]))


def change_stock(product: str, by: int, change_id: str) -> None:
    """Calls with the same `change_id` within ten minutes take effect once. Stock below zero is a back order."""
    call(increment_item, STOCK, product, body=Increment(pointer="/units", by=by), idempotency_key=change_id)


def stock_of(product: str) -> int:
    return call(get_item, STOCK, product).item["units"]


def place(order_id: str, order: dict[str, Any]) -> None:
    """The two writes are not a transaction. After a failure, repeat the call within ten minutes to complete them."""
    call(put_item, ORDERS, order_id, body=Item.from_dict({**order, "status": "open"}), if_none_match="*",
         idempotency_key=order_id)
    change_stock(order["product"], -order["units"], order_id)


def ship(order_id: str) -> None:
    call(patch_item, ORDERS, order_id, body=MergePatch.from_dict({"status": "shipped"}))


def pages_of(customer: str, **conditions: Any) -> Iterator[list[dict[str, Any]]]:
    """Yields the customer's orders page by page, newest first. Only a missing cursor marks the last page."""
    query = Query(equals=[customer], reverse=True, **conditions)
    while True:
        page = call(query_index, ORDERS, "by_customer", body=query)
        if page.items:
            yield [entry.item.to_dict() for entry in page.items]
        if not page.next_:
            return
        query.after = page.next_


def show(title: str, pages: Iterator[list[dict[str, Any]]]) -> None:
    print(f"{title}:", " | ".join(" ".join(order["placed"] for order in page) for page in pages))


def main() -> None:
    create_tables()
    ada, bo, teapot = (f"{name}-{uuid.uuid4()}" for name in ("ada", "bo", "teapot"))
    call(put_item, STOCK, teapot, body=Item.from_dict({"units": 100}))
    orders = {
        str(uuid.uuid4()): {"customer": customer, "placed": f"2026-03-{day:02}", "product": teapot, "units": units}
        for customer, day, units in [(ada, 9, 4), (ada, 2, 3), (bo, 5, 6), (ada, 21, 1), (ada, 14, 2), (ada, 7, 1)]}

    for order_id, order in orders.items():
        place(order_id, order)
    print("in stock:", stock_of(teapot))
    ship(next(iter(orders)))
    for order_id, order in orders.items():
        place(order_id, order)
    print("after each order was sent again:", stock_of(teapot))

    show("ada's orders, two on a page", pages_of(ada, limit=2))
    show("since 9 March", pages_of(ada, ge="2026-03-09"))
    show("open, with several units", pages_of(ada, filter_='/status eq "open" and /units gt 1'))


if __name__ == "__main__":
    main()
