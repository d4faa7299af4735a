// The list of tables with their exact numbers of items, and the creation of a table.

import {element, show, table} from "./element.js";
import {bytes, count, moment} from "./format.js";
import {optionPhrases} from "./options.js";
import {path, read, send} from "./server.js";

/** The most tables whose items are counted on all replicas. The others show the number that this node knows. */
const COUNTED = 100;

export async function showTables(place) {
  const list = element("div", {});
  show(place, element("h1", {}, "Tables"), creation(), list);
  const {tables} = await read("api/v1/tables");
  if (tables.length === 0) return show(list, element("p", {class: "lead"}, "There are no tables yet."));
  const numbers = tables.map((entry) =>
    element("span", {}, entry.item_count < 0 ? "–" : `≈ ${count(entry.item_count)}`));
  const sizes = ["Items", "Size"].map((name) => ({name, kind: "number"}));
  show(list, table([{name: "Name"}, ...sizes, {name: "Options"}, {name: "Created"}],
    tables.map((entry, index) => [
      element("a", {href: `#/tables/${path(entry.name)}`}, entry.name), numbers[index],
      entry.bytes === undefined ? "unknown" : bytes(entry.bytes),
      optionPhrases(entry).join(", ") || null, moment(entry.created_at),
    ])));
  await Promise.all(tables.slice(0, COUNTED).map(async (entry, index) => {
    const exact = await read(`api/v1/tables/${path(entry.name)}/count`).catch(() => null);
    if (exact) numbers[index].textContent = (exact.exact ? "" : "≈ ") + count(exact.count);
  }));
}

function creation() {
  const name = element("input", {name: "table", required: true, maxlength: 128, pattern: "[A-Za-z0-9_.\\-]+",
    title: "Letters, digits and _ . -", placeholder: "New table", "aria-label": "Name of the new table",
    autocomplete: "off"});
  const problem = element("p", {class: "notice bad", role: "alert", hidden: true});
  return element("form", {class: "change", onsubmit: async (event) => {
    event.preventDefault();
    try {
      await send("POST", "api/v1/tables", {body: JSON.stringify({name: name.value})});
      location.hash = `#/tables/${path(name.value)}`;
    } catch (error) {
      problem.hidden = false;
      problem.textContent = error.message;
    }
  }}, name, element("button", {type: "submit"}, "Create"), problem);
}
