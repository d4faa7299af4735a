"""Rights in the DynamoDB API: each operation with each role and table prefix, wrong signatures, and reloads."""

import hashlib
import itertools
import json
import time
from pathlib import Path

import pytest
from api.dynamodb.logs import logged_request
from harness.checks import wait_until
from harness.dynamo import DUMMY, Caller, Credentials, definition, encoded, result_of, signed
from harness.dynamo_values import FALSE_CONDITION, arn, item, puts, where
from harness.local_database import BEARER, token_line
from harness.reloading import reload

DENIED, UNKNOWN = "AccessDeniedException", "UnrecognizedClientException"
MISSING, INCOMPLETE = "MissingAuthenticationTokenException", "IncompleteSignatureException"
WRONG = "InvalidSignatureException"
ROLES = ["metrics", "read", "write", "admin"]
GRANTS = [("metrics", ""), *itertools.product(ROLES[1:], ("", "shop-"))]
TABLES = ["other-shop-a", "shop-a"]
KEY = item(p="a")
OF_CONSOLE = {"CreateTable", "PutItem", "UpdateItem", "DeleteItem", "Query", "Scan"}


def life_of(table, name):
    """Returns role, operation and body of requests that succeed in this order. `name` is the table's name or ARN."""
    named, resource = {"TableName": name}, {"ResourceArn": arn(table)}
    return [
        ("write", "CreateTable", definition(name, p="S")), ("write", "PutItem", named | {"Item": KEY}),
        ("write", "UpdateItem", named | {"Key": KEY, "UpdateExpression": "SET x = p"}),
        ("read", "GetItem", named | {"Key": KEY}), ("read", "Query", named | where("p = :p", p="a")),
        ("read", "Scan", named), ("read", "BatchGetItem", {"RequestItems": {name: {"Keys": [KEY]}}}),
        ("write", "DeleteItem", named | {"Key": KEY}),
        ("write", "BatchWriteItem", {"RequestItems": {name: puts([KEY])}}),
        ("write", "UpdateTable", named | {"DeletionProtectionEnabled": False}),
        ("write", "UpdateTimeToLive", named | {"TimeToLiveSpecification": {"AttributeName": "due", "Enabled": True}}),
        ("write", "TagResource", resource | {"Tags": [{"Key": "a", "Value": "b"}]}),
        ("read", "ListTagsOfResource", resource), ("write", "UntagResource", resource | {"TagKeys": ["a"]}),
        ("read", "DescribeTable", named), ("read", "DescribeTimeToLive", named),
        ("read", "DescribeContinuousBackups", named), ("read", "DescribeContributorInsights", named),
        ("write", "DeleteTable", named),
        ("read", "ListTables", {}), ("read", "DescribeLimits", {}), ("read", "DescribeEndpoints", {}),
    ]


@pytest.fixture(scope="module")
def guarded(module_cluster):
    cluster = module_cluster(has_tokens=True, sampler="always_on")
    for table in TABLES:
        cluster.create(table, p="S")
        cluster.call("PutItem", table, Item=KEY | item(home=table))
    return cluster


def new_caller(cluster, name, role, prefix=""):
    credentials = cluster.add_key(name, role, prefix)
    for node in cluster.nodes:
        assert "settings reloaded" in reload(node)
    return Caller(cluster.next_node, credentials)


@pytest.mark.parametrize("role, prefix", GRANTS)
def test_matrix_gives_each_role_and_prefix_its_rights(guarded, role, prefix):
    caller = new_caller(guarded, prefix + role, role, prefix)
    for table, spell in itertools.product(("shop-new", "shop"), (str, arn)):
        wrong = {}
        for needed, operation, body in life_of(table, spell(table)):
            is_allowed = ROLES.index(role) >= ROLES.index(needed) and (not body or table.startswith(prefix))
            answer = caller.attempt(operation, body)
            if (answer.status, result_of(answer)) != ((200, "ok") if is_allowed else (400, DENIED)):
                wrong[operation] = result_of(answer)
            if answer.status != 200:
                guarded.caller().call(operation, **body)
        assert wrong == {}, spell(table)


@pytest.mark.parametrize("role, prefix", GRANTS)
def test_bearer_token_opens_the_operations_of_the_console_by_role_and_prefix(guarded, role, prefix):
    token = f"token-of-{prefix}{role}"
    line = token_line(f"{prefix}{role}-page", role, token, prefix)
    guarded.tokens.write_text(f"{guarded.tokens.read_text()}{line}\n")
    node = guarded.first
    assert "settings reloaded" in reload(node)
    for table in "shop-new", "shop":
        for needed, operation, body in life_of(table, table):
            is_allowed = ROLES.index(role) >= ROLES.index(needed) and table.startswith(prefix)
            wanted = ("ok" if is_allowed else DENIED) if operation in OF_CONSOLE else INCOMPLETE
            if role == "admin" and operation in ("UpdateTable", "UpdateTimeToLive"):
                wanted = DENIED  # these two change the protection and enable a TTL
            answer = Caller(node).attempt(operation, body, {"authorization": f"Bearer {token}"})
            assert result_of(answer) == wanted, (table, operation)
            if answer.status != 200:
                guarded.caller(node).call(operation, **body)


def test_absence_of_a_policy_needs_the_right_to_read_its_table(guarded):
    reader = new_caller(guarded, "controller", "read", "shop-")
    scraper = new_caller(guarded, "scraper", "metrics")
    own, other = ({"ResourceArn": arn(table)} for table in ("shop-a", "other-shop-a"))
    of_stream = {"ResourceArn": arn("other-shop-a") + "/stream/2026-01-01T00:00:00.000"}
    assert result_of(reader.attempt("GetResourcePolicy", own)) == "PolicyNotFoundException"
    assert result_of(reader.attempt("GetResourcePolicy", other)) == DENIED
    assert result_of(reader.attempt("GetResourcePolicy", of_stream)) == DENIED
    assert result_of(scraper.attempt("GetResourcePolicy", own)) == DENIED


def test_several_tables_in_a_request_all_need_the_prefix(guarded):
    caller = new_caller(guarded, "shopper", "write", "shop-")
    assert guarded.caller().call("ListTables")["TableNames"] == TABLES
    assert caller.call("ListTables", Limit=1)["TableNames"] == ["shop-a"]
    for names in TABLES, TABLES[::-1], ["shop-a", arn(TABLES[0], "shop-a")], ["shop-a", "missing"]:
        for operation, part in ("BatchWriteItem", puts([item(p="new")])), ("BatchGetItem", {"Keys": [KEY]}):
            assert result_of(caller.attempt(operation, {"RequestItems": dict.fromkeys(names, part)})) == DENIED, names
    assert [guarded.get(table, p="new") for table in TABLES] == [None, None]
    twice = ['{{"TableName":"{}","TableName":"{}"}}'.format(*names) for names in (TABLES, TABLES[::-1])]
    for body in *twice, json.dumps({"TableName": f"{arn(TABLES[0])}/shop-a"}):
        assert KEY | item(home=TABLES[0]) not in caller.attempt("Scan", body.encode()).json().get("Items", []), body


def test_signatures_cover_the_request_and_have_no_substitute(guarded):
    caller, now = guarded.caller(), time.time()
    body = json.dumps({"TableName": "shop-a", "Key": KEY}).encode()
    plain = caller.headers("DeleteItem")

    def sign(operation="DeleteItem", content=body, credentials=guarded.credentials, **options):
        return signed(caller.headers(operation), content, credentials, **options)

    digest = hashlib.sha256(BEARER.encode()).hexdigest()
    before_body = [
        ("no signature", MISSING, plain), ("an unknown key", UNKNOWN, sign(credentials=DUMMY)),
        ("16 minutes old", WRONG, sign(seconds=now - 960)), ("20 minutes ahead", WRONG, sign(seconds=now + 1200))]
    for case, result, headers in before_body + [
        ("10 minutes old", "ok", sign("GetItem", seconds=now - 600)),
        ("14 minutes ahead, in any region", "ok", sign("GetItem", seconds=now + 840, region="garden")),
        ("another secret", WRONG, sign(credentials=guarded.credentials._replace(secret="wrong"))),
        ("a token's digest as the secret", UNKNOWN, sign(credentials=Credentials("all", digest))),
        ("another service", WRONG, sign(service="s3")), ("a changed target", WRONG, sign("GetItem") | plain),
        ("a changed body", WRONG, sign(content=b"{}")), ("a changed host", WRONG, sign() | {"host": "other"}),
        ("a changed body with the old hash", WRONG,
         sign(content=b"{}") | {"x-amz-content-sha256": hashlib.sha256(b"{}").hexdigest()}),
        ("a changed date", WRONG, sign(seconds=now - 60) | {"x-amz-date": sign()["x-amz-date"]}),
        ("a cut header", INCOMPLETE, sign() | {"authorization": sign()["authorization"].rpartition(",")[0]}),
        *[(f"{name} not signed", INCOMPLETE, sign(uncovered=[name]))
          for name in ("host", "x-amz-date", "x-amz-target")],
    ]:
        answer = caller.send(encoded(headers, body))
        assert (answer.status, result_of(answer)) == (200 if result == "ok" else 400, result), case
    for case, result, headers in before_body:
        assert result_of(caller.send(encoded(headers | {"content-length": 10 << 20}, b""))) == result, case
    for part in guarded.credentials:
        assert caller.send(encoded(plain | {"authorization": f"Bearer {part}"}, body)).status == 400
        with guarded.acting_as(part):
            assert caller.node.ask("GET", "/api/v1/tables").status == 401
    assert guarded.get("shop-a", p="a") == KEY | item(home="shop-a")


def test_refused_keys_are_logged_by_their_id_unless_it_may_be_a_secret(guarded):
    node, (key_id, secret) = guarded.next_node, guarded.credentials
    for name, credentials, exception, logged in [
        ("other-secret", Credentials(key_id, "wrong"), WRONG, key_id), ("unknown-key", DUMMY, UNKNOWN, DUMMY.key_id),
        ("swapped", Credentials(secret, key_id), UNKNOWN, None),
    ]:
        Caller(node, credentials).attempt("ListTables", {}, {"x-request-id": name})
        line = logged_request(node, name)
        assert (line.get("exception"), line.get("key_id")) == (exception, logged)


def test_changed_keys_take_effect_with_a_successful_reload(guarded, request):
    before = guarded.tokens.read_text()
    request.addfinalizer(lambda: guarded.tokens.write_text(before))
    key = guarded.add_key("visitor", "write", "shop-")
    line = f"visitor write aws:{key.key_id}:{key.secret} shop-\n"
    assert guarded.tokens.read_text() == before + line
    assert (guarded.folder / "visitor.env").stat().st_mode & 0o077 == 0
    caller = Caller(guarded.next_node, key)
    update = {"TableName": "shop-a", "Key": item(p="visit"), "UpdateExpression": "SET x = p"}
    assert result_of(caller.attempt("UpdateItem", update)) == UNKNOWN
    for case, text, words, result in [
        ("added", line, "settings reloaded", "ok"),
        ("without its id", f"visitor write aws:{key.secret}\n", "not reloaded", "ok"),
        ("without its role", line.replace(" write ", " "), "not reloaded", "ok"),
        ("with a lower role", line.replace(" write ", " read "), "settings reloaded", DENIED),
        ("removed", "", "settings reloaded", UNKNOWN),
    ]:
        guarded.tokens.write_text(before + text)
        assert words in reload(caller.node), case
        assert result_of(caller.attempt("UpdateItem", update)) == result, case


def test_retries_of_others_are_new_requests(guarded):
    lock = {"TableName": "shop-a", "Item": item(p="lock"), "ConditionExpression": "attribute_not_exists(p)"}
    for caller, result in (guarded.caller(), "ok"), (new_caller(guarded, "rival", "write"), FALSE_CONDITION):
        assert result_of(caller.attempt("PutItem", lock, {"amz-sdk-invocation-id": "same"})) == result


def test_records_name_clients_and_reasons_but_no_secret(guarded):
    """As the last test, it also searches all that the others have left in logs, spans and metrics."""
    caller = new_caller(guarded, "recorded", "read", "shop-")
    for reason, sender, operation, table in [
        ("no_token", Caller(caller.node), "Scan", "shop-a"), ("role", caller, "DeleteTable", "shop-a"),
        ("unknown_token", Caller(caller.node, DUMMY), "Scan", "shop-a"), ("table", caller, "Scan", "other-shop-a"),
    ]:
        before = guarded.total("hedgehog_access_refused_total", reason=reason)
        sender.attempt(operation, {"TableName": table})
        assert guarded.total("hedgehog_access_refused_total", reason=reason) == before + 1, reason
    caller.call("Scan", TableName="shop-a")
    wait_until(lambda: "recorded" in {span["attributes"].get("hedgehog.client") for span in guarded.collector.spans()},
               "a span names the client", 10)
    wait_until(lambda: caller.node.has_logged('"client":"recorded"'), "the log names the client", 10)
    texts = {"metrics": "".join(node.ask("GET", "/metrics").body.decode() for node in guarded.nodes),
             "logs": "".join(Path(node.log_path).read_text() for node in guarded.nodes),
             "spans": str(guarded.collector.spans())}
    secrets = {path.stem: Credentials.read(path).secret for path in guarded.folder.glob("*.env")}
    assert [(kind, key) for kind, text in texts.items() for key, secret in secrets.items() if secret in text] == []
