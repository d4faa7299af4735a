// One table: its items by prefix and filter, page by page, the creation of an item, and the deletion of the table.

import {confirm, element, field, show} from "./element.js";
import {bytes, plural} from "./format.js";
import {path, read, send} from "./server.js";
import {editor} from "./editor.js";
import {PAGE, pointers, searchForm, showListing} from "./listing.js";
import {optionPhrases} from "./options.js";
import {tableHeading, trail} from "./trail.js";

export const factsOf = (entry) =>
  [plural(entry.item_count, "item"), bytes(entry.bytes), ...optionPhrases(entry)].join(", ");

export async function showTable(place, {names: [name], query, entry}) {
  const facts = element("p", {class: "lead"}, factsOf(entry));
  const list = element("div", {});
  show(place, tableHeading(name, "Items"),
    element("div", {class: "bar"}, facts,
      element("span", {class: "change actions"},
        element("a", {class: "button", href: `#/tables/${path(name)}/new`}, "New item"), dropButton(name, facts))),
    searchForm(query, field("Keys that begin with", {type: "search", name: "prefix"})), list);
  const whenEmpty = query.get("filter") ? "No item matches."
    : query.get("prefix") ? "No key begins so." : "This table has no items yet.";
  await showListing(list, {name, query, whenEmpty, ask: () => scan(name, query)});
}

export function scan(name, query) {
  const wanted = new URLSearchParams({limit: PAGE, versions: true});
  for (const parameter of ["prefix", "filter", "after"]) {
    if (query.get(parameter)) wanted.set(parameter, query.get(parameter));
  }
  if (query.get("fields")) wanted.set("fields", pointers(query.get("fields")).join());
  return send("GET", `api/v1/tables/${path(name)}/items?${wanted}`);
}

/** Makes the button that deletes a table. An error replaces the content of `facts`. */
export const dropButton = (name, facts) =>
  element("button", {class: "danger", onclick: () => drop(name, facts)}, "Delete table");

async function drop(name, facts) {
  const {count: items, exact} = await read(`api/v1/tables/${path(name)}/count`).catch(() => ({count: null}));
  const number = items === null ? "all its items" : `${exact ? "its" : "about"} ${plural(items, "item")}`;
  const explanation = `The table and ${number} will be gone for good.`;
  if (!await confirm(`Delete the table ${name}?`, explanation, "Delete table", name)) return;
  try {
    await send("DELETE", `api/v1/tables/${path(name)}?confirm=${path(name)}`);
    location.hash = "#/tables";
  } catch (error) {
    show(facts, element("span", {class: "bad", role: "alert"}, error.message));
  }
}

export function showNewItem(place, {names: [name]}) {
  const key = element("input", {required: true, autocomplete: "off", spellcheck: "false", "aria-label": "Key"});
  const back = () => { location.hash = `#/tables/${path(name)}`; };
  show(place, trail(name), element("h1", {}, "New item"),
    element("label", {class: "field"}, "Key", key),
    editor({
      text: "{\n  \n}", action: "Create", cancel: back,
      item: () => ({table: name, key: key.value, etag: null}),
      done: () => { location.hash = `#/tables/${path(name)}/items/${path(key.value)}`; },
    }));
  key.focus();
}
