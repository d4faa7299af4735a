// The way back: the list of tables and, within a table, the table itself.

import {element} from "./element.js";
import {path} from "./server.js";

export function trail(table) {
  return element("nav", {class: "trail", "aria-label": "Place"}, element("a", {href: "#/tables"}, "Tables"),
    table && [" / ", element("a", {href: `#/tables/${path(table)}`}, table)]);
}

/** The name of a table, and the links to its views. `current` is the label of the open one. */
export function tableHeading(table, current) {
  return [trail(), element("h1", {class: "text"}, table), element("nav", {class: "tabs", "aria-label": "Table"},
    Object.entries({Items: "", Indexes: "/indexes", Changes: "/changes", Options: "/options"}).map(([label, part]) =>
      element("a", {href: `#/tables/${path(table)}${part}`, "aria-current": label === current && "page"}, label)))];
}
