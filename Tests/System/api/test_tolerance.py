"""Valid input in forms that only some clients use."""

import json

import pytest
from harness.control import control, on_terminal
from harness.dynamo import encoded, result_of, signed
from harness.dynamo_cluster import BEARER, INVALID, item, values
from harness.tables import call


@pytest.fixture(scope="module")
def words(request):
    cluster = request.config.cluster
    cluster.create("words", {"SSESpecification": {"Enabled": False, "SSEType": "KMS"}}, id="S")
    for word in "elm", "birch":
        cluster.call("PutItem", "words", Item=item(id=word, w=word))
    return "words"


@pytest.mark.parametrize("condition", [
    "(size(w)) = :v", "size(w) = (:v)", "((size(w)) = :v)", "NOT (size((w))) > :v", "(size(w)) in (:v)",
    "(size(w)) BETWEEN (:v) AND (:v)", "(attribute_exists(w)) AND (size(w)) <= :v"])
def test_operands_in_parentheses(cluster, words, condition):
    assert cluster.items("Scan", words, FilterExpression=condition, **values(v=3)) == [item(id="elm", w="elm")]


@pytest.mark.parametrize("condition",
                         ["(w = :v) = :v", "() = :v", "(w = :v", "(:v)", "(" * 1000 + "w" + ")" * 1000 + "=:v"],
                         ids=range(5))
def test_wrong_parentheses(cluster, words, condition):
    body = {"TableName": words, "FilterExpression": condition, **values(v=3)}
    assert result_of(cluster.caller().attempt("Scan", body)) == INVALID


def test_legacy_in_with_many_values(cluster, words):
    choices = [{"S": f"word-{number}"} for number in range(2000)] + [{"S": "birch"}]
    found = cluster.items("Scan", words, ScanFilter={"w": {"ComparisonOperator": "IN", "AttributeValueList": choices}})
    assert found == [item(id="birch", w="birch")]


@pytest.mark.parametrize("host, result", [("127.0.0.1", "ok"), ("127.0.0.1:1", "InvalidSignatureException")])
def test_host_signed_without_port(cluster, host, result):
    caller = cluster.caller()
    headers = caller.headers("ListTables")
    assert result_of(caller.send(encoded(signed(headers | {"host": host}, b"{}", cluster.credentials) | headers,
                                         b"{}"))) == result


def test_endpoint_with_path(cluster):
    caller = cluster.caller()
    answer = caller.send(caller.request("ListTables", {}).replace(b"POST / ", b"POST /dynamodb/ "))
    assert result_of(answer) == INVALID and "must have no path" in answer.json()["message"]


def test_terminal_gets_no_control_characters(cluster, table):
    stored = '{"a":"\u202e\u009bé"}'
    call(cluster.first, "PUT", f"{table}/items/k", stored.encode())
    for options in [], ["--json"]:
        shown = on_terminal(None, "get", table, "k", *options, "--url", cluster.url, *cluster.token)
        assert r'{"a":"\u202e\u009bé"}' in shown
    assert cluster.command("get", table, "k").out == stored + "\n"


def test_token_file_with_blanks(cluster, tmp_path):
    path = tmp_path / "token"
    path.touch(0o600)
    path.write_text(f" {BEARER} \t\r\n")
    done = control(None, "list-tables", "--json", "--url", cluster.url, *cluster.token, "--token-file", path)
    assert json.loads(done.out)["tables"]
