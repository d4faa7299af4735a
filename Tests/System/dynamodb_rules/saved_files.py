"""Folders of exports, and the files that AWS's tools save, each in the forms in which people and Windows save it."""

import gzip
import json
import shutil

from harness.dynamo_cluster import deletes, item, same_items


def as_is(text):
    return text.encode()


def indented(text, indent):
    """Indents each JSON value of the text. CSV stays as it is."""
    if not text.startswith(("{", "[")):
        return text
    return "".join(json.dumps(json.loads(line), indent=indent) + "\n" for line in text.splitlines())


FORMS = {
    "as written": as_is,
    "byte order mark and CRLF": lambda text: indented(text, "\t").replace("\n", "\r\n").encode("utf-8-sig"),
    "PowerShell's UTF-16": lambda text: indented(text, 4).replace("\n", "\r\n").encode("utf-16"),
    "gzip without indentation": lambda text: gzip.compress(indented(text, 0).encode()),
}


def lines(values):
    return "".join(json.dumps(value) + "\n" for value in values)


def change(hour, key, **attributes):
    image = {"NewImage": item(id=key, **attributes)} if attributes else {}
    return {"Metadata": {"WriteTimestampMicros": {"N": str(hour * 3600 * 10**6)}}, "Keys": item(id=key), **image}


def write_export(root, name, files, end, start=None, form=as_is, table="copse"):
    """Writes an export as AWS does. `files` has the rows of each data file, and the times are hours."""
    folder = root / "AWSDynamoDB" / name
    data = (folder if start is None else folder.parent) / "data"
    for each in folder, data:
        each.mkdir(parents=True, exist_ok=True)
    times = {"exportTime": end} if start is None else {"exportFromTime": start, "exportToTime": end}
    summary = {"tableArn": f"arn:aws:dynamodb:eu-west-1:000000000000:table/{table}", "outputFormat": "DYNAMODB_JSON",
               "itemCount": sum(map(len, files.values())),
               "exportType": "FULL_EXPORT" if start is None else "INCREMENTAL_EXPORT",
               **{member: f"2026-05-01T{hour:02}:00:00.000Z" for member, hour in times.items()}}
    listed = [{"itemCount": len(rows), "dataFileS3Key": f"night/{data.relative_to(root)}/{file}.json.gz"}
              for file, rows in files.items()]
    (folder / "_started").touch()
    (folder / "manifest-summary.json").write_bytes(form(lines([summary])))
    (folder / "manifest-files.json").write_bytes(form(lines(listed)))
    for file, rows in files.items():
        if form is as_is:
            (data / f"{file}.json.gz").write_bytes(gzip.compress(lines(rows).encode()))
        else:
            (data / f"{file}.json").write_bytes(form(lines(rows)))
    return folder


def write_exports(root, form=as_is):
    """The names of the folders and files have the opposite order of their times. Returns the items at the end."""
    shutil.rmtree(root, ignore_errors=True)
    write_export(root, "9", {"z": [{"Item": item(id="cut down", n=0)}]}, 1, form=form)
    write_export(root, "8", {"y": [change(1, "burnt", n=0)]}, 2, 1, form)
    write_export(root, "7", {"x": [{"Item": item(id=key, n=1)} for key in "abc"], "empty": []}, 3, form=form)
    write_export(root, "6", {"w": [change(4, "a", n=2), change(4, "b", n=2)], "v": [change(4, "c")]}, 5, 3, form)
    write_export(root, "5", {"u": [change(6, "a", n=3), change(6, "b"), change(6, "c", n=3)]}, 7, 5, form)
    return [item(id="a", n=3), item(id="c", n=3)]


def expect_import(db, table, path, wanted, sentence, *more):
    """Imports into the empty table, and empties it again."""
    done = db.command("import", table, path, *more)
    found = db.items("Scan", table)
    db.expect(done.code == 0 and same_items(found, wanted), f"{sentence}: {done} {found}")
    if found:
        db.write(table, deletes({"id": each["id"]} for each in found))
    return done


def moving_export_folders(db):
    db.create("copse", id="S")
    root = db.folder / "exports"
    for name, form in FORMS.items():
        done = expect_import(db, "copse", root, write_exports(root, form), f"five exports, {name}")
    db.expect("as it was at 2026-05-01T07:00" in done.err and "2 exports are not read" in done.err, f"notes: {done}")
    wanted = write_exports(root)
    joined = db.folder / "joined.json.gz"
    joined.write_bytes(b"".join((root / f"AWSDynamoDB/data/{name}.json.gz").read_bytes() for name in "uvw"))
    done = expect_import(db, "copse", joined, wanted, "joined files, the newer one first")
    db.expect("skipped 3 older rows" in done.out, f"older rows are counted: {done}")
    expect_import(db, "copse", root / "AWSDynamoDB/6", [item(id="a", n=2), item(id="b", n=2)], "one export")
    expect_import(db, "copse", root, [item(id="c", n=3)], "--from-line counts through the files", "--from-line", 9)
    write_export(root, "4", {"t": [change(8, "c")]}, 9, 6)
    done = expect_import(db, "copse", root, [item(id="a", n=3)], "overlapping exports")
    db.expect("overlap from 2026-05-01T06:00" in done.err, f"an overlap is named: {done}")


def moving_filtered_exports(db):
    db.create("thinned", id="S")
    root = db.folder / "filtered"
    items = [item(id=key) for key in "abc"]
    write_export(root, "whole", {"x": [{"Item": each} for each in items]}, 1, table="thinned")
    write_export(root, "part", {"x": [{"Item": items[0]}]}, 2, table="thinned")
    done = expect_import(db, "thinned", root, items[:1], "the newest full export")
    for words in ("whole of 2026-05-01T01:00:00.000Z has 3 items, and is not read", "has 1 items, and is taken",
                  "may be filtered"):
        db.expect(words in done.err, f"the exports are compared: {done}")
    write_export(root, "same time", {"x": [{"Item": each} for each in items]}, 2, table="thinned")
    done = expect_import(db, "thinned", root, items, "the larger of two exports of one time")
    db.expect("may be filtered" not in done.err, f"no export is larger: {done}")


def moving_broken_exports(db):
    db.create("stumps", id="S")
    root = db.folder / "broken"
    data = root / "AWSDynamoDB/data"
    damages = {
        "no export has the changes from 2026-05-01T03:00": lambda: shutil.rmtree(root / "AWSDynamoDB/6"),
        "the manifest lists this file, but it is missing": (data / "u.json.gz").unlink,
        "exports of several tables": lambda: write_export(root, "4", {}, 8, 7, table="other"),
        "damaged or incomplete": lambda: (root / "AWSDynamoDB/5/manifest-files.json").write_text(""),
        "without a manifest-summary.json": lambda: [file.unlink() for file in root.rglob("manifest-summary.json")],
    }
    for words, damage in damages.items():
        write_exports(root)
        damage()
        done = db.command("import", "stumps", root)
        db.expect(done.code == 1 and words in done.err and not db.items("Scan", "stumps"), f"nothing is stored: {done}")
    write_exports(root)
    (data / "w.json.gz").write_bytes(gzip.compress(lines([change(4, "a", n=2)]).encode()))
    done = db.command("import", "stumps", root)
    db.expect(done.code == 1 and "it has 1 rows, and its manifest lists 2" in done.err, f"a short file: {done}")


def moving_saved_files(db):
    db.create("brought", id="S")
    elm = item(id="a", height=12, trees={"L": [{"S": "elm"}]})
    plain = {"id": "a", "height": 12, "trees": ["elm"]}
    metadata = {"Count": 1, "ResponseMetadata": {"HTTPStatusCode": 200, "HTTPHeaders": {"server": "Server"}}}
    tables = [{"TableName": "other", "TableData": [item(id="b")]},
              {"TableName": "brought", "TableData": [], "TableFacets": [{"FacetName": "trees", "TableData": [elm]}]}]
    files = {
        "a scan of boto3's client": (lines([{"Items": [elm], **metadata}]), []),
        "a scan of boto3's resource": (lines([{**metadata, "Items": [plain]}]), []),
        "a paginator's pages": (lines([[{"Items": [], **metadata}, {"Items": [elm], **metadata}]]), []),
        "a list in an array": (lines([{"a": [{"b": [elm]}, {"b": [item(id="b")]}]}]), ["--list", "/a/0/b"]),
        "a model with a plain list": (lines([{"ModelName": "park", "DataModel": [
            {"TableName": "brought", "TableData": [{**elm, "trees": {"L": ["elm"]}}]}]}]), []),
        "plain JSON": (lines([plain]), []),
        "a model": (lines([{"ModelName": "park", "ModelMetadata": {}, "DataModel": tables}]), []),
        "the console's CSV": ('"id","height","trees"\n"a","12","[{""S"":""elm""}]"\n',
                              ["--types", "height=number,trees=json"]),
    }
    path = db.folder / "saved"
    for kind, (text, options) in files.items():
        for name, form in FORMS.items():
            path.write_bytes(form(text))
            expect_import(db, "brought", path, [elm], f"{kind}, {name}", *options)


def moving_commands(db):
    db.create("noted", id="S")
    db.call("PutItem", "noted", Item=item(id="a"))
    for start in "-- note\n", "--note\r\n", "\ufeff-- note\r\n/* more */ ":
        done = db.command("partiql", f"{start}SELECT * FROM noted WHERE id = ?", "a")
        db.equal(done.out, '{"id":{"S":"a"}}\n', f"a statement begins with {start!r} {done.err}")
    db.command("create-table", "usual")
    path = db.folder / "operations.json"
    db.command("put", "usual", "a", '{\r\n  "n": [\n\t1]\r\n}', "--consistency", "strong")
    for name, form in FORMS.items():
        path.write_bytes(form(lines([[{"op": "get", "table": "usual", "key": "a"}]])))
        done = db.command("transact", "--file", path)
        db.equal(done.out, 'usual/a: {"n":[1]}\n', f"a transaction, {name} {done.err}")
    path.write_bytes('[\r\n  {"op": é}]'.encode("utf-8-sig"))
    done = db.command("transact", "--file", path)
    db.expect(done.code == 1 and "at line 2, column 10" in done.err, f"an error has its place: {done}")


PARTS = moving_export_folders, moving_filtered_exports, moving_broken_exports, moving_saved_files, moving_commands
