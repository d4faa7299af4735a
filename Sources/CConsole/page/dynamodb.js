// The views of a table of the DynamoDB API. The native API reads and deletes such a table, and refuses other changes.
// Its keys are hexadecimal there, so items are named by their key attributes.

import {attributesText, keyText, valueText} from "./attributes.js";
import {readItem} from "./change.js";
import {element, show, table} from "./element.js";
import {moment} from "./format.js";
import {longText, missingItem, showCopies, uncertainty} from "./item.js";
import {indented, itemText, shortened, withoutDirections} from "./json.js";
import {PREVIEW_CHARACTERS, showListing} from "./listing.js";
import {path, repeat} from "./server.js";
import {dropButton, factsOf, scan} from "./table.js";
import {trail} from "./trail.js";

const VALUE_CHARACTERS = 2_000;

const keysOf = (entry) => entry.key_schema.map(({name}) => name);
const text = (content) => element("span", {class: "text"}, content);
const readOnly = () => element("p", {class: "lead change"},
  "Items, indexes and options of this table are changed through the DynamoDB API.");

export async function showDynamoTable(place, {names: [name], query, entry}) {
  const facts = element("p", {class: "lead"}, factsOf(entry));
  const list = element("div", {});
  show(place, trail(), element("h1", {class: "text"}, name),
    element("div", {class: "bar"}, facts,
      !entry.deletion_protection && element("span", {class: "change actions"}, dropButton(name, facts))),
    readOnly(), list);
  const cursor = new URLSearchParams([...query].filter(([parameter]) => parameter === "after"));
  await showListing(list, {query: cursor, whenEmpty: "This table has no items yet.", ask: () => scan(name, cursor),
    parse: JSON.parse, tabulate: (items) => itemTable(entry, items)});
}

function itemTable(entry, items) {
  const keys = keysOf(entry);
  const columns = [...keys.map((name) => ({name: withoutDirections(name), kind: "key"})),
    {name: "Other attributes", kind: "value"}, {name: "Last change", kind: "name"}];
  return table(columns, items.map(({key, item, time}) => [
    ...keys.map((name) => element("a", {class: "text", href: `#/tables/${path(entry.name, "items", key)}`},
      shortened(keyText(item[name]), PREVIEW_CHARACTERS))),
    text(shortened(attributesText(Object.entries(item).filter(([name]) => !keys.includes(name))), PREVIEW_CHARACTERS)),
    moment(time),
  ]));
}

export async function showDynamoItem(place, {names: [name, key], until, entry}) {
  const {answer, isCertain} = await readItem({table: name, key});
  if (!answer) return show(place, trail(name), missingItem());
  const raw = itemText(answer.text);
  const item = JSON.parse(raw);
  const title = keysOf(entry).map((attribute) => keyText(item[attribute])).join(" · ");
  if (place.isConnected) document.title = `${title} · ${name}`;
  const copies = element("section", {"aria-label": "Copies", class: "cluster-wide"});
  show(place, trail(name), element("h1", {class: "text"}, element("bdi", {}, title)), readOnly(),
    element("div", {class: "columns"},
      element("section", {"aria-label": "Item"}, !isCertain && uncertainty(), attributeTable(entry, item),
        element("details", {}, element("summary", {}, "DynamoDB JSON"), longText(indented(raw), raw))),
      copies));
  until(repeat(2, () => showCopies(copies, name, key)));
}

function attributeTable(entry, item) {
  const names = new Set([...keysOf(entry), ...Object.keys(item)]);
  return table([{name: "Attribute", kind: "key"}, {name: "Type", kind: "name"}, {name: "Value", kind: "value"}],
    [...names].map((name) => [
      text(withoutDirections(name)), Object.keys(item[name]), text(shortened(valueText(item[name]), VALUE_CHARACTERS)),
    ]));
}
