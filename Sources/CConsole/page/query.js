// A query of one index: values for its leading fields, and a range or a prefix for the next one.

import {choice, element, field, show} from "./element.js";
import {scalarText} from "./json.js";
import {PAGE, pointers, searchForm, showListing} from "./listing.js";
import {path, read, send} from "./server.js";
import {tableHeading} from "./trail.js";

export async function showQuery(place, {names: [name, index], query}) {
  const target = `api/v1/tables/${path(name, "indexes", index)}`;
  const {fields} = await read(target);
  const list = element("div", {});
  show(place, tableHeading(name, "Indexes"), element("h2", {}, `Query ${index}`),
    element("p", {class: "lead"}, 'Rome and "18" are strings; 18, true and null are not.'),
    queryForm(fields, query), list);
  await showListing(list, {name, query, whenEmpty: "No item matches.",
    ask: () => send("POST", `${target}/query`, {body: bodyOf(fields, query), isReading: true})});
}

function queryForm(fields, query) {
  const legend = element("legend", {});
  const range = element("fieldset", {}, legend,
    choice("From", "lower", {ge: "≥", gt: ">"}), field("Lower bound", {name: "from"}),
    choice("To", "upper", {le: "≤", lt: "<"}), field("Upper bound", {name: "to"}),
    field("Or begins with", {name: "prefix"}));
  const form = searchForm(query,
    element("fieldset", {}, fields.map((pointer, place) =>
      field(`${pointer} equals`, {type: "search", name: `equals${place}`}))),
    range, choice("Order", "reverse", {"": "ascending", true: "descending"}));
  const nameRange = () => {
    const next = fields.find((_, place) => form.elements[`equals${place}`].value === "");
    range.hidden = range.disabled = next === undefined;
    show(legend, `Range of ${next}`);
  };
  form.addEventListener("input", nameRange);
  nameRange();
  return form;
}

/** Writes the body as text, so that operands keep all their digits. */
function bodyOf(fields, query) {
  const values = fields.map((_, place) => query.get(`equals${place}`));
  const given = values.filter((value) => value !== null);
  const gap = values.slice(0, given.length).indexOf(null);
  if (gap >= 0) throw new Error(`Give a value for ${fields[gap]}, too: an index is searched from its first field on.`);
  const member = (name, write) => query.has(name) ? write(query.get(name)) : null;
  const members = {
    equals: `[${given.map((value) => scalarText(value))}]`,
    [query.get("lower") === "gt" ? "gt" : "ge"]: member("from", scalarText),
    [query.get("upper") === "lt" ? "lt" : "le"]: member("to", scalarText),
    prefix: member("prefix", (text) => text.startsWith('"') ? scalarText(text) : JSON.stringify(text)),
    filter: member("filter", JSON.stringify),
    fields: member("fields", (text) => JSON.stringify(pointers(text))),
    after: member("after", JSON.stringify),
    reverse: query.get("reverse") === "true", limit: PAGE, versions: true,
  };
  return `{${Object.entries(members).map(([name, text]) => `"${name}":${text}`)}}`;
}
