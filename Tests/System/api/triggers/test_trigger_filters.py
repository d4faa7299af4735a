"""A trigger whose filters pass no record is refused, and one that delivers some records starts."""

import json

import pytest
from api.triggers.steps import put
from harness.streams import stream

pytestmark = pytest.mark.xdist_group("trigger-filters")

INSERTS = {"eventName": ["INSERT"]}
NULL = {"dynamodb": {"NewImage": {"n": {"S": [None]}}}}
NEW_IMAGE_OF_REMOVAL = {"eventName": ["REMOVE"], "dynamodb": {"NewImage": {"n": {"N": ["1"]}}}}


def options_of(*patterns):
    return [word for pattern in patterns for word in ("--filter", json.dumps(pattern))]


@pytest.mark.parametrize(("patterns", "reason"), [
    ([NULL], "dynamodb.NewImage.n.S is a string"), ([NEW_IMAGE_OF_REMOVAL], "a REMOVE has no NewImage"),
    ([NULL, NEW_IMAGE_OF_REMOVAL], "a REMOVE has no NewImage"),
    ([{"dynamodb": {"Keys": {"id": {"N": ["1"]}}}}], "the key id has the type S"),
    ([{"eventSourceARN": [{"prefix": "arn:aws:dynamodb:us-east-1:123456789012:"}]}], ":000000000000:table/orders")])
def test_filters_that_pass_no_record_are_refused(trigger, patterns, reason):
    runner = trigger.launch("--since", 0, *options_of(*patterns))
    assert runner.says(reason).ended() == 1
    assert trigger.listed() == []


@pytest.mark.parametrize("patterns", [
    [NULL, INSERTS], [INSERTS, NEW_IMAGE_OF_REMOVAL], [{"$or": [NEW_IMAGE_OF_REMOVAL, INSERTS]}]])
def test_a_useless_filter_beside_a_useful_one_gets_a_warning(trigger, patterns):
    put(trigger, 1)
    runner = trigger.start(*options_of(*patterns))
    trigger.wait_for(1)
    assert runner.text.count("warning: no record can pass") == 1


def test_an_image_that_the_stream_lacks_gets_a_warning_beside_a_useful_filter(trigger):
    for view in None, "NEW_IMAGE":
        trigger.cluster.call("UpdateTable", trigger.table, **stream(view))
    put(trigger, 1)
    runner = trigger.start(*options_of(INSERTS, {"dynamodb": {"OldImage": {"n": {"N": ["1"]}}}}))
    trigger.wait_for(1)
    assert "of the type NEW_IMAGE lacks" in runner.text


def test_a_refusal_keeps_the_position_of_an_existing_trigger(trigger):
    assert trigger.start().stop() == 0
    put(trigger, 1)
    assert trigger.launch(*options_of(NULL)).says("no record can pass").ended() == 1
    trigger.launch()
    trigger.wait_for(1)


def test_a_filter_for_each_value_of_a_delivered_record_has_no_finding(trigger):
    def pattern_of(value):
        if isinstance(value, dict):
            return {name: pattern_of(inner) for name, inner in value.items()}
        return value if isinstance(value, list) else [value]

    item = {"id": {"S": "a"}, "n": {"N": "1"}, "odd": {"NS": ["-00.50", "1E+3", "-0"]}, "bytes": {"B": "aGk="},
            "box": {"M": {"flag": {"BOOL": False}, "nothing": {"NULL": True}}}}
    trigger.cluster.call("PutItem", trigger.table, Item=item)
    runner = trigger.start()
    trigger.wait_for(1)
    assert runner.stop() == 0
    assert trigger.command("delete-trigger").code == 0
    [record] = trigger.noted("handled")
    trigger.notes.write_text("")
    each_number = [{"dynamodb": {"NewImage": {"odd": {"NS": [number]}}}}
                   for number in record["dynamodb"]["NewImage"]["odd"]["NS"]]
    runner = trigger.start(*options_of(pattern_of(record), *each_number))
    trigger.wait_for(1)
    assert "warning" not in runner.text
