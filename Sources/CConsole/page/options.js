// The options of a table: the default TTL and the default consistency.

import {choice, element, field, problem, show, table} from "./element.js";
import {count, duration, plural} from "./format.js";
import {path, send} from "./server.js";
import {tableHeading} from "./trail.js";

const ttlText = (seconds) => `${count(seconds)} s${seconds < 120 ? "" : ` (${duration(seconds * 1_000)})`}`;

/** Returns a phrase for each option that is set. */
export const optionPhrases = ({ttl, consistency, indexes, key_schema, deletion_protection}) => [
  key_schema && `DynamoDB table with the key ${key_schema.map(({name, type}) => `${name} (${type})`).join(" and ")}`,
  deletion_protection && "protected from deletion",
  ttl && `TTL ${ttlText(ttl)}`, consistency && `${consistency} consistency`,
  indexes && plural(indexes.length, "index", "indexes"),
].filter(Boolean);

export const showOptions = (place, {entry}) => present(place, entry);

function present(place, {name, ttl = null, consistency = "eventual"}, ...notices) {
  const notice = element("div", {}, notices);
  const save = async (event) => {
    event.preventDefault();
    const seconds = form.elements.ttl.value === "" ? null : form.elements.ttl.valueAsNumber;
    const level = form.elements.consistency.value;
    // An option that is left as it was is not sent: somebody else may have changed it meanwhile.
    const changes = {...(seconds !== ttl && {ttl: seconds}), ...(level !== consistency && {consistency: level})};
    try {
      const {text} = await send("PATCH", `api/v1/tables/${path(name)}`, {body: JSON.stringify(changes)});
      present(place, JSON.parse(text), element("p", {class: "notice good", role: "status"}, "Saved."));
    } catch (error) {
      show(notice, problem(error));
    }
  };
  const form = element("form", {class: "change fields", onsubmit: save},
    field("TTL in seconds", {name: "ttl", type: "number", min: 1, value: ttl ?? "", placeholder: "none"}),
    choice("Consistency", "consistency", {eventual: "eventual", strong: "strong"}),
    element("button", {type: "submit", class: "main"}, "Save options"));
  form.elements.consistency.value = consistency;
  show(place, tableHeading(name, "Options"), form, notice,
    table([{name: "Option"}, {name: "Value"}, {name: "Applies to"}], [
      ["TTL", ttl ? ttlText(ttl) : "none", "later writes that name no expiry; stored items keep theirs"],
      ["Consistency", consistency, "requests that name no consistency"],
    ]), element("p", {class: "lead viewing"}, "To change them, turn on Editing at the top of the page."));
}
