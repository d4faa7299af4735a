// One chart with its axes and its legend. Its text is HTML, so that it keeps its size.

import {drawing, element, show} from "./element.js";
import {moment, timeOfDay} from "./format.js";
import {UNITS, coloured, placed, shareOf, timeAxis, valueTicks} from "./scale.js";

const WIDTH = 1_000;
const HEIGHT = 300;
const VALUE_CHARACTERS = 22;
const DAY_MILLISECONDS = 86_400_000;

/** Divides a line where it is unknown, and returns the indices of each part. */
function partsOf(points) {
  const parts = [[]];
  for (const [index, point] of points.entries()) {
    if (point) parts.at(-1).push(index);
    else parts.push([]);
  }
  return parts.filter((part) => part.length > 0);
}

/** The line follows the highest values. The shade reaches down to the lowest, or to 0 below a lone line of samples. */
function stroke({points, colour}, recording, top, isFilled) {
  const place = (index, value) => {
    const {time} = recording.steps[index];
    const middle = (time + Math.min(time + recording.step, recording.until)) / 2;
    return `${(WIDTH * shareOf(middle, recording)).toFixed(1)} ${(HEIGHT * (1 - value / top)).toFixed(1)}`;
  };
  return coloured(drawing("g", {}, partsOf(points).map((part) => {
    const highs = part.map((index) => place(index, points[index].high));
    const lows = part.map((index) => place(index, isFilled ? 0 : points[index].low)).reverse();
    // A line that begins where it ends is drawn as a dot.
    return [drawing("path", {class: "area", d: `M${[...highs, ...lows].join("L")}Z`}),
      drawing("path", {class: part.length === 1 ? "dot" : "line", d: `M${highs[0]}L${highs.join("L")}`})];
  })), colour);
}

const peakOf = (line) => Math.max(...line.points.map((point) => point?.high ?? -Infinity));

/** Returns the value at the end of a line. A step in the middle of an answer has only its highest value. */
function latestOf({points}) {
  const {high, last = high} = points.at(-1) ?? {};
  return last;
}

/** Returns a chart that `draw` fills. It keeps its `area`, so that new samples end no drag and take no focus. */
export function plot({title, unit, metric, omits_zeros: omitsZeros}, isSmall) {
  const write = (value) => (Number.isFinite(value) ? UNITS[unit](value) : "–");
  const when = element("small", {});
  const values = element("div", {class: "values", "aria-hidden": "true"});
  const layers = element("div", {});
  const cursor = element("span", {class: "band cursor", hidden: true});
  const selection = element("span", {class: "band selection", hidden: true});
  const area = element("div", {class: "plot", tabindex: "0", role: "group"}, layers, selection, cursor);
  const times = element("div", {class: "below"});
  const legend = element("ul", {class: "legend"});
  let shown;
  let pointed = null;
  let only = null;

  const entry = (line) => element("li", {}, element("button", {"aria-pressed": String(only === line.name),
    title: `Show only ${line.label}`, onclick: () => {
      only = only === line.name ? null : line.name;
      draw(shown);
    }}, coloured(element("i", {}), line.colour), element("span", {}, line.label), element("b", {}),
  element("small", {}, `peak ${write(peakOf(line))}`)));

  /** `time` is that of a step; null shows the latest value and the peak of each line. */
  function point(time) {
    const {recording, lines} = shown;
    const index = recording.steps.findIndex((step) => step.time === time);
    pointed = time;
    cursor.hidden = index < 0;
    const middle = time + recording.step / 2;
    placed(cursor, {since: middle, until: middle}, recording);
    const writeTime = recording.until - recording.since > DAY_MILLISECONDS ? moment : timeOfDay;
    when.textContent = index < 0 ? "latest" : writeTime(time);
    legend.classList.toggle("pointed", index >= 0);
    legend.querySelectorAll("b").forEach((cell, position) => {
      const {high, low = high} = index < 0 ? {high: latestOf(lines[position])} : lines[position].points[index] ?? {};
      cell.textContent = [...new Set([write(low), write(high)])].join(" to ");
    });
  }

  /** Each of `lines` has a point or undefined for each step. `bands` returns the elements that mark periods. */
  function draw(content) {
    shown = content;
    const {recording, lines, bands} = content;
    // A fixed width keeps the names in their places while the cursor changes the values.
    const longest = Math.max(0, ...lines.map((line) => line.label.length));
    legend.style.setProperty("--entry", `${longest + VALUE_CHARACTERS}ch`);
    if (!lines.some((line) => line.name === only)) only = null;
    const drawn = lines.filter((line) => only === null || line.name === only);
    const peak = Math.max(...drawn.map(peakOf));
    const ticks = valueTicks(peak, unit, isSmall ? 3 : 5);
    const top = ticks.at(-1).value;
    const grid = ticks.map(({value}) => `M0 ${HEIGHT * (1 - value / top)}H${WIDTH}`).join("");
    const isFilled = drawn.length === 1 && drawn[0].points.every((one) => one?.high === one?.low);
    area.setAttribute("aria-label", `${title}, at most ${write(peak)}`);
    show(values, ticks.map(({text}) => element("span", {}, text)));
    show(layers, bands(), drawing("svg", {viewBox: `0 0 ${WIDTH} ${HEIGHT}`, preserveAspectRatio: "none"},
      drawing("path", {class: "grid", d: grid}), drawn.map((line) => stroke(line, recording, top, isFilled))),
    lines.length === 0 && element("p", {}, omitsZeros ? "None in this time" : "Nothing was measured"));
    show(times, timeAxis(recording, Math.max(2, Math.floor(area.clientWidth / 70))));
    show(legend, lines.map(entry));
    point(pointed);
  }

  function select(period) {
    selection.hidden = !period;
    if (period) placed(selection, period, shown.recording);
  }

  const made = element("figure", {class: "card"},
    element("figcaption", {}, element("b", {title: metric}, title), when), values, area, times, legend);
  return {made, area, draw, point, select};
}
