// DynamoDB's typed JSON as text for people. Numbers are strings in it, so parsing keeps their digits.

import {withoutDirections} from "./json.js";

const string = (text) => withoutDirections(JSON.stringify(text));
const binary = (base64) => `base64(${base64})`;
const setOf = (write) => (members) => `set(${members.map(write).join(", ")})`;

const WRITERS = {
  S: string, N: String, B: binary, BOOL: String, NULL: () => "null",
  SS: setOf(string), NS: setOf(String), BS: setOf(binary),
  L: (values) => `[${values.map(valueText).join(", ")}]`,
  M: (attributes) => attributesText(Object.entries(attributes)),
};

/** Returns a value such as {"NS":["1","2"]} as set(1, 2). */
export function valueText(value) {
  const [[type, content]] = Object.entries(value);
  return WRITERS[type](content);
}

/** Returns the value of a key attribute. Its type is that of the schema, so a string needs no quotes. */
export const keyText = (value) => "S" in value ? withoutDirections(value.S) : valueText(value);

export const attributesText = (entries) =>
  `{${entries.map(([name, value]) => `${string(name)}: ${valueText(value)}`).join(", ")}}`;
