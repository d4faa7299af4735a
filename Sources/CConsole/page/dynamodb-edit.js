// Calls of the DynamoDB API, and the editor for its items.

import {element, problem, show} from "./element.js";
import {withoutDirections} from "./json.js";
import {path, send} from "./server.js";

export const keysOf = (entry) => entry.key_schema.map(({name}) => name);
export const keyOf = (entry, item) => Object.fromEntries(keysOf(entry).map((name) => [name, item[name]]));
export const addressOf = (entry, item) => `#/tables/${path(entry.name, "items", JSON.stringify(keyOf(entry, item)))}`;

export const request = (operation, body, isReading) => send("POST", "./", {
  body: JSON.stringify(body), isReading,
  fields: {"X-Amz-Target": `DynamoDB_20120810.${operation}`, "Content-Type": "application/x-amz-json-1.0"},
});

export const call = (operation, entry, body) =>
  request(operation, {TableName: entry.name, ...body}, operation === "Query");

const differs = (one, other) => JSON.stringify(one) !== JSON.stringify(other);

/** The condition that these attributes are as the user has seen them. */
const unchanged = (seen, names) =>
  Object.fromEntries(names.map((name) => [name, Object.hasOwn(seen, name) ? {Value: seen[name]} : {Exists: false}]));

async function write(operation, entry, body, conflict) {
  try {
    await call(operation, entry, body);
  } catch (error) {
    throw error.code?.endsWith("ConditionalCheckFailedException") ? new Error(conflict) : error;
  }
}

export const create = (entry, item) => write("PutItem", entry, {Item: item, Expected: unchanged({}, keysOf(entry))},
  "An item with this key exists already. Yours is not saved.");

export const remove = (entry, seen) => write("DeleteItem", entry,
  {Key: keyOf(entry, seen), Expected: unchanged(seen, Object.keys(seen))},
  "Not deleted: somebody else has changed this item.");

/** Writes only the attributes that the user has changed, so that changes of others by somebody else stay. */
export async function update(entry, seen, item) {
  if (differs(keyOf(entry, seen), keyOf(entry, item))) throw new Error("A key cannot change. Create a new item.");
  const names = Object.keys({...seen, ...item}).filter((name) => differs(seen[name], item[name]));
  if (names.length === 0) return;
  const updates = names.map((name) => [name, Object.hasOwn(item, name) ? {Value: item[name]} : {Action: "DELETE"}]);
  await write("UpdateItem", entry, {
    Key: keyOf(entry, seen), AttributeUpdates: Object.fromEntries(updates),
    Expected: unchanged(seen, [...keysOf(entry), ...names]),
  }, "Somebody else has changed these attributes, or deleted the item. Yours is not saved.");
}

/** `save` gets the edited item. If it throws, the text stays, with the error below it. */
export function typedEditor(item, action, save, cancel) {
  const field = element("textarea", {spellcheck: "false", "aria-label": "Item as DynamoDB JSON", rows: 16});
  const lines = Object.entries(item).map(([name, value]) => `  ${JSON.stringify(name)}: ${JSON.stringify(value)}`);
  field.value = withoutDirections(`{\n${lines.join(",\n")}\n}`);
  const notice = element("div", {});
  const submit = async (event) => {
    event.preventDefault();
    try {
      await save(JSON.parse(field.value));
    } catch (error) {
      show(notice, problem(error));
    }
  };
  return element("form", {class: "editor", onsubmit: submit}, field, notice,
    element("p", {class: "actions"}, element("button", {type: "submit", class: "main"}, action),
      element("button", {onclick: cancel}, "Cancel")));
}
