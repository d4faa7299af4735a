// One trace: everything that the nodes did for a request, as a tree.

import {element, show, table} from "./element.js";
import {attribute, duration, moment, plural, requestOf} from "./format.js";
import {ofMember, path, read} from "./server.js";

const DEEPEST = 64;

export async function showTraces(place, {names: [id]}) {
  const field = element("input", {type: "search", value: id ?? "", required: true, autocomplete: "off",
    spellcheck: "false", placeholder: "X-Trace-ID or X-Request-ID of an answer",
    "aria-label": "Trace id or request id"});
  const result = element("section", {"aria-label": "Trace"});
  const search = (event) => {
    event.preventDefault();
    location.hash = `#/traces/${path(field.value.trim())}`;
  };
  show(place, element("h1", {}, "Trace of a request"), element("form", {class: "bar", role: "search", onsubmit: search},
    field, element("button", {type: "submit"}, "Show")), result);
  if (!id) {
    field.focus();
    return show(result, element("p", {class: "lead"}, "Each answer names its trace. After a change in this console, "
      + "and beside failed and slow requests, there is a link to it."));
  }
  const {spans, silent} = await collect(id);
  show(result, spans.length > 0 ? tree(spans)
    : element("p", {class: "lead"}, "No node has spans of it. They are kept for the latest requests only."),
  silent.length > 0 && element("p", {class: "notice"},
    `Steps may be missing: no answer from ${silent.join(", ")}.`));
}

/** Asks every node for its spans of a trace. For a request id, the first question finds the traces of the request. */
async function collect(id) {
  const {nodes} = await read("api/v1/cluster/nodes", {isPolling: true});
  const silent = new Set();
  const known = new Map();
  const ask = (query) => Promise.all(nodes.map(async (node) => {
    try {
      const page = await read(ofMember(node.id, `traces?${query}`), {isPolling: true});
      for (const span of page.spans) known.set(span.span_id, {...span, node: page.node_id});
    } catch (error) {
      if (error.status === 400) throw error;
      silent.add(node.id);
    }
  }));
  if (/^[0-9a-f]{32}$/.test(id)) {
    await ask(`trace_id=${id}`);
  } else {
    await ask(`request_id=${path(id)}`);
    for (const trace of new Set([...known.values()].map((span) => span.trace_id))) await ask(`trace_id=${trace}`);
  }
  return {spans: [...known.values()], silent: [...silent]};
}

function tree(spans) {
  const times = spans
    .map((span) => ({...span, start: BigInt(span.start_nanoseconds), end: BigInt(span.end_nanoseconds)}))
    .sort((one, other) => (one.start < other.start ? -1 : 1));
  const first = times[0].start;
  const last = times.reduce((latest, span) => (span.end > latest ? span.end : latest), first);
  const ids = new Set(times.map((span) => span.span_id));
  const rows = [];
  const add = (span, depth) => {
    rows.push(row(span, depth, first, last));
    if (depth < DEEPEST) for (const child of times) if (child.parent_span_id === span.span_id) add(child, depth + 1);
  };
  for (const span of times) if (!ids.has(span.parent_span_id)) add(span, 0);
  const nodes = new Set(times.map((span) => span.node));
  const columns = [{name: "Step"}, {name: "Node", kind: "name"}, {name: "When"}, {name: "Took", kind: "number"}];
  const request = times.map(requestOf).find(Boolean);
  const causes = times.map((span) => attribute(span, "hedgehog.cause")).filter(Boolean);
  return [
    causes.map((cause) => element("p", {class: "notice"}, cause)),
    request && element("p", {}, element("bdi", {class: "text"}, request), ` at ${moment(Number(first / 1000000n))}`),
    element("p", {class: "lead"},
      `${plural(times.length, "step")} on ${plural(nodes.size, "node")} in ${milliseconds(last - first)}`),
    element("div", {class: "trace"}, table(columns, rows)),
  ];
}

function row(span, depth, first, last) {
  const share = (time) => 100 * Number(time) / Math.max(1, Number(last - first));
  const bar = element("span", {class: span.failed ? "span failed" : "span"});
  bar.style.marginLeft = `${share(span.start - first).toFixed(2)}%`;
  bar.style.width = `${Math.max(0.5, share(span.end - span.start)).toFixed(2)}%`;
  const target = attribute(span, "hedgehog.target_node");
  const name = element("span", {class: "step", title: facts(span)}, span.name,
    target && ` → ${target}`,
    span.failed && element("small", {class: "bad"}, span.failure || "failed"));
  name.style.paddingLeft = `${Math.min(depth, 12) * 1.1}em`;
  return [name, span.node, element("span", {class: "time"}, bar), milliseconds(span.end - span.start)];
}

const facts = (span) => span.attributes.map(({key, value}) => `${key}: ${value}`).join("\n");

const milliseconds = (nanoseconds) => duration(Number(nanoseconds) / 1e6);
