// The search in a DynamoDB table or index by its key attributes.

import {call} from "./dynamodb-edit.js";
import {choice, element, field} from "./element.js";
import {PAGE, addressForm} from "./listing.js";

const TESTS = {EQ: "equals", BEGINS_WITH: "begins with", LT: "is below", LE: "is at most", GT: "is above",
  GE: "is at least"};

const partitionCount = (source) => source.partition_fields ?? 1;

/** `source` is the description of the table or of the index. */
export function keyForm(query, source) {
  const fields = source.key_schema.map(({name, type}, place) =>
    field(`${name} (${type})`, {type: "search", name: `key${place}`, required: place < partitionCount(source)}));
  const hasSortKey = fields.length > partitionCount(source);
  return addressForm(query, fields, hasSortKey && [choice("Sort key", "test", TESTS),
    choice("Order", "order", {ascending: "ascending", descending: "descending"})],
  element("button", {type: "submit"}, "Find"));
}

/** Runs the Query of the form. Its test applies to the last attribute of the sort key that has a value. */
export function runQuery(query, entry, index) {
  const source = index ?? entry;
  const given = source.key_schema.map((key, place) => ({...key, place, value: query.get(`key${place}`)}))
    .filter(({value}) => value !== null);
  const conditions = given.map(({name, type, place, value}) => {
    const isTested = place >= partitionCount(source) && place === given.at(-1).place;
    return [name, {ComparisonOperator: (isTested && query.get("test")) || "EQ", AttributeValueList: [{[type]: value}]}];
  });
  return call("Query", entry, {
    IndexName: index?.name, KeyConditions: Object.fromEntries(conditions), Limit: PAGE,
    ScanIndexForward: query.get("order") !== "descending",
    ExclusiveStartKey: JSON.parse(query.get("after")) ?? undefined,
  });
}

export function parseQueryPage(text) {
  const {Items: items, LastEvaluatedKey: last} = JSON.parse(text);
  return {items: items.map((item) => ({item})), next: JSON.stringify(last)};
}
