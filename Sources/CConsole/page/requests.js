// The failed, slow and running requests of all nodes, each with its cause.

import {element, problem, show, table} from "./element.js";
import {moment} from "./format.js";
import {read, repeat} from "./server.js";

const SECONDS = 2;
const SHOWN = 100;
const KINDS = {
  failed: ["Failed", "Requests that the cluster did not serve, or throttled. Each node keeps its latest 1,000."],
  slow: ["Slow", "Requests that took longer than --slow-ms. Each node keeps its latest 1,000."],
  running: ["Running", "Requests without a complete answer, the oldest first."],
};

export async function showRequests(place, {names: [kind = "failed"], until}) {
  const list = element("section", {"aria-label": "Requests"});
  const tabs = Object.entries(KINDS).map(([name, [label]]) =>
    element("a", {href: `#/requests/${name}`, "aria-current": name === kind && "page"}, label));
  show(place, element("h1", {}, "Requests"), element("nav", {class: "tabs", "aria-label": "Kind"}, tabs),
    element("p", {class: "lead"}, KINDS[kind][1]), list);
  until(repeat(SECONDS, async () => show(list, await requestList(kind, SHOWN))));
}

/** Returns the elements that list the latest requests of one kind. */
export async function requestList(kind, limit) {
  try {
    const {requests, cut, silent} =
      await read(`api/v1/cluster/requests?kind=${kind}&limit=${limit}`, {isPolling: true});
    const columns = [{name: "Time", kind: "name"}, {name: "Node", kind: "name"}, {name: "Request"}, {name: "Cause"}];
    return [
      silentNotice(silent),
      requests.length === 0 ? element("p", {}, "None.") : table(columns, requests.map(row)),
      cut && element("p", {class: "lead"}, `These are the first ${limit}.`),
    ];
  } catch (error) {
    return problem(error);
  }
}

export const silentNotice = (silent) => silent.length > 0 && element("p", {class: "notice"},
  `Without ${silent.map((member) => `${member.node_id} (${member.reason})`).join(", ")}.`);

function row(request) {
  const time = moment(request.started_at);
  const hasTrace = "status" in request && !document.body.classList.contains("limited");
  const facts = [request.exception ?? request.status, request.client && `by ${request.client}`].filter(Boolean);
  return [
    hasTrace ? element("a", {href: `#/traces/${request.trace_id}`}, time) : time,
    request.node_id,
    [element("bdi", {class: "text"}, target(request)), element("small", {}, facts.join(" "))],
    request.cause,
  ];
}

/** The path of a DynamoDB request says nothing, and a node may be set to show no paths. */
function target({method, route, path, table: name, index, key}) {
  const subject = [name, index && `index ${index}`, key];
  if (route?.startsWith("DynamoDB.")) return [route, ...subject].filter(Boolean).join(" ");
  return (path ? [method, path] : [method, route, ...subject]).filter(Boolean).join(" ");
}
