// One table: its keys by prefix, page by page, the creation of an item, and the deletion of the table.

import {confirm, element, show, table} from "./element.js";
import {bytes, count, moment, plural} from "./format.js";
import {path, read, send} from "./server.js";
import {editor} from "./editor.js";
import {trail} from "./trail.js";

const PAGE = 50;

export async function showTable(place, {names: [name], query}) {
  const prefix = query.get("prefix") ?? "";
  const facts = element("p", {class: "lead"}, " ");
  const list = element("div", {});
  const search = element("input", {type: "search", value: prefix, placeholder: "Keys that begin with …",
    "aria-label": "Beginning of the keys", autocomplete: "off", spellcheck: "false"});
  show(place, trail(), element("h1", {class: "text"}, name), facts,
    element("div", {class: "bar"},
      element("form", {role: "search", onsubmit: (event) => {
        event.preventDefault();
        location.hash = address(name, search.value);
      }}, search, element("button", {type: "submit"}, "Find")),
      element("span", {class: "change actions"},
        element("a", {class: "button", href: `#/tables/${path(name)}/new`}, "New item"),
        element("button", {class: "danger", onclick: () => drop(name, facts)}, "Delete table"))),
    list);
  read(`api/v1/tables/${path(name)}`).then((entry) => show(facts,
    `${plural(entry.item_count, "item")}, ${bytes(entry.bytes)}`), () => {});
  await showKeys(list, name, prefix, query.get("after"));
}

async function showKeys(list, name, prefix, after) {
  const wanted = new URLSearchParams({limit: PAGE, keys_only: true, versions: true});
  if (prefix) wanted.set("prefix", prefix);
  if (after) wanted.set("after", after);
  const page = await read(`api/v1/tables/${path(name)}/items?${wanted}`);
  if (page.items.length === 0 && !page.next) {
    return show(list, element("p", {class: "lead"}, prefix ? "No key begins so." : "This table has no items yet."));
  }
  show(list, table([{name: "Key"}, {name: "Last change", kind: "name"}], page.items.map((item) => [
    isAddressable(item.key)
      ? element("a", {class: "text", href: `#/tables/${path(name)}/items/${path(item.key)}`}, item.key) : item.key,
    moment(item.time),
  ])), element("p", {class: "actions"},
    after && element("a", {href: address(name, prefix)}, "First page"),
    page.next && element("a", {class: "button", href: address(name, prefix, page.next)}, `Next ${PAGE}`)));
}

const isAddressable = (key) => key !== "." && key !== "..";

function address(name, prefix, after) {
  const query = new URLSearchParams({...(prefix && {prefix}), ...(after && {after})}).toString();
  return `#/tables/${path(name)}${query && "?"}${query}`;
}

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
