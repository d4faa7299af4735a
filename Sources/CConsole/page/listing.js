// One page of a scan or a query: the items with their values and expiries, and the links to other pages.
//
// The address has the search and the cursor of its page. A cursor leads only forwards, so those of the earlier pages
// are kept in the browser's history entry, where they survive a reload.

import {element, field, problem, show, table} from "./element.js";
import {moment, plural} from "./format.js";
import {parsePage} from "./json.js";
import {isAddressable, path} from "./server.js";

export const PAGE = 50;
export const PREVIEW_CHARACTERS = 160;

/** Splits a list such as "/city, /age". */
export const pointers = (text) => text.split(",").map((pointer) => pointer.trim()).filter(Boolean);

/** Makes the form of a scan or a query. A filter and the choice of fields follow `content`. */
export const searchForm = (query, ...content) => addressForm(query, content,
  field("Filter", {name: "filter", class: "wide", placeholder: '/city eq "Rome" and /age ge 18'}),
  field("Show only", {name: "fields", placeholder: "/name, /age"}),
  element("button", {type: "submit"}, "Find"));

/** Makes a form that puts its fields into the address. */
export function addressForm(query, ...content) {
  const form = element("form", {role: "search", class: "fields", onsubmit: (event) => {
    event.preventDefault();
    go(new URLSearchParams([...new FormData(form)].filter(([, value]) => value !== "")), []);
  }}, content);
  for (const input of form.querySelectorAll("[name]")) {
    if (query.has(input.name)) input.value = query.get(input.name);
  }
  return form;
}

/** Shows the answer that `ask` returns, or its error, so that the search above it can be corrected. */
export async function showListing(place, {name, query, ask, whenEmpty,
  parse = (text) => parsePage(text, PREVIEW_CHARACTERS), tabulate = (items) => itemTable(name, items)}) {
  let page;
  try {
    page = parse((await ask()).text);
  } catch (error) {
    return show(place, problem(error));
  }
  const examined = page.scanned === undefined ? "The search" : `After ${plural(page.scanned, "item")}, the search`;
  show(place, page.items.length > 0 && tabulate(page.items),
    page.items.length === 0 && !page.next
      && element("p", {class: "lead"}, query.has("after") ? "There are no further items." : whenEmpty),
    page.items.length < PAGE && page.next
      && element("p", {class: "notice"}, `${examined} has stopped early. The next page continues it.`),
    pageLinks(query, page.next));
}

export const itemLink = (name, key) =>
  isAddressable(key) ? element("a", {class: "text", href: `#/tables/${path(name)}/items/${path(key)}`}, key) : key;

function itemTable(name, items) {
  const expires = items.some((item) => item.expires_at);
  const times = [...(expires ? ["Expires"] : []), "Last change"].map((name) => ({name, kind: "name"}));
  return table([{name: "Key", kind: "key"}, {name: "Value", kind: "value"}, ...times], items.map((item) => [
    itemLink(name, item.key),
    element("span", {class: "text"}, item.item),
    ...(expires ? [item.expires_at ? moment(item.expires_at) : "never"] : []),
    moment(item.time),
  ]));
}

function pageLinks(query, next) {
  const after = query.get("after");
  const earlier = history.state?.earlier ?? [];
  const link = (label, kind, cursor, cursors) => {
    const wanted = new URLSearchParams(query);
    if (cursor) wanted.set("after", cursor); else wanted.delete("after");
    return element("a", {class: kind, href: addressOf(wanted), onclick: (event) => {
      if (event.ctrlKey || event.metaKey || event.shiftKey) return; // The browser opens another tab.
      event.preventDefault();
      go(wanted, cursors);
    }}, label);
  };
  return element("p", {class: "actions"},
    after && link("First page", false, null, []),
    earlier.length > 0 && link("Previous page", "button", earlier.at(-1), earlier.slice(0, -1)),
    next && link(`Next ${PAGE}`, "button", next, [...earlier, after]));
}

const addressOf = (query) => [location.hash.split("?")[0], query.toString()].filter(Boolean).join("?");

/** Opens a page of the present view. The same address is read again. */
function go(query, earlier) {
  if (addressOf(query) !== location.hash) history.pushState({earlier}, "", addressOf(query));
  window.dispatchEvent(new Event("hashchange"));
}
