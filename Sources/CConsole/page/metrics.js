// Rates, errors and p99 of client requests, from two readings of the metrics pages of all nodes.

import {OPERATIONS} from "./operations.js";

const RESPONSES = /^hedgehog_http_(?:responses|throttled)_total\{(.*)\} (\S+)$/;
const LATENCY = /^hedgehog_http_request_latency_seconds_bucket\{(.*)\} (\S+)$/;
const LABEL = /(\w+)="([^"]*)"/g;

/** Reads the counters of one metrics page: for each operation its answers, its errors and its latency buckets. */
export function reading(page) {
  const operations = {};
  for (const line of page.split("\n")) {
    const match = RESPONSES.exec(line) ?? LATENCY.exec(line);
    if (!match) continue;
    const labels = Object.fromEntries([...match[1].matchAll(LABEL)].map(([, name, value]) => [name, value]));
    if (!(labels.operation in OPERATIONS)) continue;
    const counters = operations[labels.operation] ??= {answers: 0, errors: 0, buckets: {}};
    const value = Number(match[2]);
    if (labels.le !== undefined) {
      counters.buckets[labels.le] = value;
    } else if (labels.code === undefined) {
      counters.errors += value; // A throttled request of the DynamoDB API has the status 400.
    } else {
      counters.answers += value;
      if (labels.code >= "500" && labels.code !== "501") counters.errors += value;
    }
  }
  return operations;
}

/** The change of every counter between two readings of one node. A node that was restarted counts from zero. */
export function change(before, after) {
  const rise = (old, now) => (now >= old ? now - old : now);
  return Object.fromEntries(Object.entries(after).map(([name, now]) => {
    const old = before[name] ?? {answers: 0, errors: 0, buckets: {}};
    return [name, {
      answers: rise(old.answers, now.answers), errors: rise(old.errors, now.errors),
      buckets: Object.fromEntries(Object.entries(now.buckets)
        .map(([le, value]) => [le, rise(old.buckets[le] ?? 0, value)])),
    }];
  }));
}

/** Adds up the changes of several nodes. */
export function sum(changes) {
  const total = {};
  for (const [name, one] of changes.flatMap(Object.entries)) {
    const all = total[name] ??= {answers: 0, errors: 0, buckets: {}};
    all.answers += one.answers;
    all.errors += one.errors;
    for (const [le, value] of Object.entries(one.buckets)) all.buckets[le] = (all.buckets[le] ?? 0) + value;
  }
  return total;
}

/** The 99th percentile in milliseconds, interpolated within its bucket as Prometheus does. Null without requests. */
export function p99(buckets) {
  const bounds = Object.entries(buckets).map(([le, value]) => [le === "+Inf" ? Infinity : Number(le), value])
    .sort(([one], [other]) => one - other);
  const rank = 0.99 * (bounds.at(-1)?.[1] ?? 0);
  if (rank === 0) return null;
  let [lower, below] = [0, 0];
  for (const [bound, value] of bounds) {
    if (value >= rank) {
      return 1_000 * (bound === Infinity ? lower : lower + (bound - lower) * (rank - below) / (value - below));
    }
    [lower, below] = [bound, value];
  }
  return null;
}
