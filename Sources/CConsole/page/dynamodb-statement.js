// The form that runs PartiQL statements. A statement is not part of the address, so that no link can run one.

import {attributesText} from "./attributes.js";
import {request} from "./dynamodb-edit.js";
import {element, problem, show, table} from "./element.js";
import {shortened} from "./json.js";
import {PAGE} from "./listing.js";

const ITEM_CHARACTERS = 2_000;
/** The most requests for one page, while none finds an item. */
const TRIES = 20;

/** Any other statement needs editing to be turned on. */
const isSelect = (statement) => /^\s*select\b/i.test(statement.replace(/--[^\r\n]*|\/\*.*?\*\//gs, " "));

export function statementForm(entry) {
  const field = element("textarea", {spellcheck: "false", "aria-label": "PartiQL statement", rows: 4});
  field.value = `SELECT * FROM "${entry.name}"`;
  const button = element("button", {type: "submit", class: "main"}, "Run");
  const result = element("section", {"aria-label": "Result"});
  const run = async (statement, token) => {
    button.disabled = true;
    show(result, element("p", {class: "lead"}, "Running …"));
    show(result, await readPage(statement, token).then((page) => present(statement, page, run), problem));
    button.disabled = false;
  };
  const submit = (event) => {
    event.preventDefault();
    run(field.value);
  };
  return [element("form", {onsubmit: submit}, field, element("p", {class: "actions"}, button)), result];
}

async function readPage(statement, token, triesLeft = TRIES) {
  const body = {Statement: statement, NextToken: token, Limit: PAGE};
  const page = JSON.parse((await request("ExecuteStatement", body, isSelect(statement))).text);
  const goesOn = page.Items.length === 0 && page.NextToken && triesLeft > 1;
  return goesOn ? readPage(statement, page.NextToken, triesLeft - 1) : page;
}

function present(statement, {Items: items, NextToken: token}, run) {
  const rows = items.map((item) =>
    [element("span", {class: "text"}, shortened(attributesText(Object.entries(item)), ITEM_CHARACTERS))]);
  const none = token ? "No item matches so far." : "No further item matches.";
  return [
    !isSelect(statement) && element("p", {class: "notice good", role: "status"}, "Done."),
    rows.length > 0 ? table([{name: "Item", kind: "value"}], rows) : isSelect(statement) && element("p", {}, none),
    token && element("p", {class: "actions"}, element("button", {onclick: () => run(statement, token)}, "Next page")),
  ];
}
