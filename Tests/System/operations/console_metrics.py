"""The part of the console's test that uses the dashboards. The page gets known series of 27 nodes for 14 days."""

import json
from datetime import datetime
from itertools import pairwise
from urllib.parse import parse_qs

from operations.console_history import see_count
from operations.console_tables import text_of

# Takes the place of cluster/charts. Node N has N requests a second, and syncs of 1 ms. Half an hour before the end, one
# sample of node-2 has syncs of 242 ms. Ten minutes before the end, node-27 lacks a sample. The first two of three
# incidents overlap.
KNOWN_CHARTS = """{
  const end = Date.parse("2026-01-15T00:00:00Z");
  const real = window.fetch;
  window.askedHours = [];
  window.silent = [];
  window.failingCall = 0;
  window.fetch = async (target, options) => {
    const incident = (from, to) => ({type: "incident", severity: "warning", code: "disk_slow", summary: "A slow disk",
      at: new Date(end - from * 60000), until: new Date(end - to * 60000)});
    if (target.includes("cluster/history")) {
      return Response.json({entries: [incident(50, 35), incident(45, 25), incident(20, 15)], silent: []});
    }
    if (!target.includes("cluster/charts")) return real(target, options);
    const query = new URLSearchParams(target.split("?")[1]);
    const step = 1000 * (query.get("step") ?? 10);
    const until = Date.parse(query.get("until")) || end;
    const since = Math.floor((query.get("since") === "1s" ? end : Date.parse(query.get("since"))) / step) * step;
    const times = Array.from({length: Math.ceil((until - since) / step)}, (_, index) => since + index * step);
    const has = (time, minutes) => time <= end - minutes * 60000 && end - minutes * 60000 < time + step;
    const numbers = Array.from({length: 27 - silent.length}, (_, index) => index + 1);
    const lacks = (number, time) => number === 27 && has(time, 10);
    const lines = (value) => numbers.map((number) => ({name: `node-${number}`, latest: value(number, until),
      highest: times.map((time) => (lacks(number, time) ? null : value(number, time)))}));
    if (askedHours.push((until - since) / 3600000) === failingCall) {
      return Response.json({error: "busy"}, {status: 503});
    }
    return Response.json({since: new Date(since), until: new Date(until), step_seconds: step / 1000, silent,
      sampled: times.map(() => true),
      members: numbers.map((number) => ({node_id: `node-${number}`, oldest: "2026-01-01T00:00:00Z",
        missing: times.flatMap((time, index) => (lacks(number, time) ? [index] : []))})),
      charts: [{title: "Requests", unit: "per_second", lines: lines((number) => number)},
        {title: "Sync", unit: "seconds",
          lines: lines((number, at) => (number === 2 && has(at, 30) ? 0.242 : 0.001))}]
        .concat(query.get("view") === "phases"
          ? [{title: "Shares", unit: "share", stacked: true, lines: lines(() => 1 / 27)}] : [])});
  };
}"""


def texts(user, selector):
    return user.browser.evaluate(f"[...document.querySelectorAll({json.dumps(selector)})].map((one) => one.innerText)")


def minutes_in_address(user):
    query = parse_qs(user.browser.evaluate("location.hash").partition("?")[2])
    since, until = (datetime.fromisoformat(query[name][0].replace("Z", "+00:00")) for name in ("since", "until"))
    return round((until - since).total_seconds() / 60)


def use_known_charts(checks, user):
    browser = user.browser
    browser.evaluate(KNOWN_CHARTS)
    for last in "14d", "24h", "1h":
        user.open(f"metrics/nodes?last={last}")
        browser.wait_for(f"document.querySelector('.ranges [aria-current]')?.innerText === '{last}'", "the range")
        see_count(user, "[aria-busy=false] .legend li", 54)
        entries = [" ".join(entry.split()) for entry in texts(user, ".card:last-child .legend li")]
        checks.expect(entries[:2] == ["node-1 1.0 ms 1.0 ms", "node-2 1.0 ms 242 ms"],
                      f"in {last}, each node has its latest value and its peak: {entries[:2]}")
    user.see("No samples of node-27 from", "27-nodes")
    checks.expect(max(browser.evaluate("askedHours")) <= 6, "long ranges are read in parts")
    colours = browser.evaluate("[...document.querySelectorAll('.legend i')].map((one) => one.style.color)")
    checks.expect(len(set(colours)) == 27, "each node has one colour of its own")
    see_count(user, ".card:first-child .line", 28)
    see_spike(checks, user)
    see_incidents(checks, user)
    use_keyboard(checks, user)
    use_mouse(checks, user)
    meet_failures(checks, user)
    see_stack(checks, user)
    checks.expect(not browser.complaints, f"the browser reports no error: {browser.complaints}")


def see_spike(checks, user):
    ticks = texts(user, ".card:last-child .values span")
    checks.expect(ticks == ["1 ms", "10 ms", "100 ms", "1 s"], f"a spike makes the scale logarithmic: {ticks}")
    ticks = texts(user, ".card:first-child .values span")
    checks.expect(ticks[:3] == ["0", "10 / s", "20 / s"], f"a chart without a spike stays linear: {ticks}")


def see_incidents(checks, user):
    see_count(user, ".card:first-child .band a", 3)
    first, second, third = user.browser.evaluate(
        "[...document.querySelectorAll('.card:first-child .band a')].map((bar) => bar.getBoundingClientRect().top)")
    checks.expect(second < first == third, "only the bar of an incident that overlaps another lies in a second row")


def see_stack(checks, user):
    user.browser.evaluate("silent = []")
    user.open("metrics/phases?last=10m")
    see_count(user, "[aria-busy=false] .stacked g", 27)
    tops = user.browser.evaluate("[...document.querySelectorAll('.stacked g')].map((one) => one.getBBox().y)")
    is_stacked = all(lower > upper for lower, upper in pairwise(tops)) and tops[-1] == 0
    checks.expect(is_stacked, f"each share lies on the one before it, and together they fill the chart: {tops}")


def use_keyboard(checks, user):
    def press(key):
        user.browser.command("Input.dispatchKeyEvent", type="keyDown", key=key)

    user.browser.evaluate("document.querySelector('.plot').focus()")
    press("ArrowLeft")
    press("ArrowLeft")
    times = texts(user, "figcaption small")
    checks.expect([time[-3:] for time in times] == [":40", ":40"], f"the keys move the cursor of all charts: {times}")
    checks.expect("242 ms" not in text_of(user, ".card:last-child .legend"), "the legend has the values of that time")
    press("Escape")
    press("+")
    checks.expect(minutes_in_address(user) == 30, "+ halves the range in the address")
    checks.expect(user.browser.evaluate("document.activeElement.matches('.plot')"), "the chart keeps the focus")
    user.browser.evaluate("history.back()")
    see_count(user, ".ranges [aria-current]", 1)
    see_count(user, "[aria-busy=false] .plot", 2)


def use_mouse(checks, user):
    browser = user.browser
    box = browser.evaluate("document.querySelector('.plot').getBoundingClientRect().toJSON()")
    for kind, share in ("mousePressed", 0.4), ("mouseMoved", 0.6), ("mouseReleased", 0.6):
        browser.command("Input.dispatchMouseEvent", type=kind, x=box["left"] + share * box["width"], y=box["top"] + 30,
                        button="left", clickCount=1)
    checks.expect(minutes_in_address(user) == 12, "a drag across a fifth of an hour zooms to 12 minutes")
    see_count(user, ".card:first-child .line", 27)
    browser.evaluate("document.querySelector('.legend button').click()")
    see_count(user, ".card:first-child .line", 1)
    browser.click("Storage")
    checks.expect(minutes_in_address(user) == 12, "another view keeps the range")


def meet_failures(checks, user):
    browser = user.browser
    see_count(user, ".card:first-child .line", 27)
    browser.evaluate("askedHours = []; failingCall = 4")
    user.open("metrics/nodes?last=24h")
    user.see("The charts are not up to date: busy")
    see_count(user, "[aria-busy=false] .legend li", 54)
    hours = sum(browser.evaluate("askedHours"))
    checks.expect(hours < 32, f"after a failure, only the lacking parts of a day are read: {hours:.0f} hours in all")
    user.open("metrics/nodes?last=1h")
    user.see("No samples of node-27 from")
    browser.evaluate("silent = [{node_id: 'node-27', reason: 'unreachable'}]")
    user.see("Without node-27")
    checks.expect("node-27" in text_of(user, ".legend"), "a member that falls silent keeps its past")
