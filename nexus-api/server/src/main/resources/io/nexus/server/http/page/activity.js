// The last quarter of an hour as lines.

import { chart } from "./chart.js";
import { el, say } from "./dom.js";
import { rate, span } from "./format.js";

const HEIGHT = 44;
const SLOTS = 90;

function figure(title, unit, about) {
  const now = el("b");
  const most = el("span", { class: "most" });
  const node = el("figure", { title: about }, el("figcaption", {}, title, most, now), el("div"));
  return {
    node,
    draw(values, seconds) {
      const last = values.at(-1) ?? 0;
      const top = Math.max(...values, 0);
      say(now, values.length === 0 || (unit === "ms" && last === 0) ? "–" : `${rate(last)} ${unit}`);
      say(most, top > 0 ? `peak ${rate(top)}` : "");
      const times = Array.from({ length: SLOTS }, (_, i) => Date.now() / 1000 - (SLOTS - 1 - i) * seconds);
      const label = `${title}, last ${span(values.length * seconds)}: now ${rate(last)} ${unit}, peak ${rate(top)}`;
      node.lastChild.replaceWith(chart(times, [{ label: title, values: times.map((_, i) => values[values.length - SLOTS + i] ?? null) }],
        { label, format: rate, height: HEIGHT, bare: true }));
    },
  };
}

export function activity(place) {
  const begun = figure("New allocations", "/s", "New allocations in the whole cluster");
  const answered = figure("Allocate requests to this node", "/s", "Includes retries and rejected requests");
  const slowest = figure("Allocate latency, p99", "ms", "99th percentile latency of allocate requests to this node");
  place.append(begun.node, answered.node, slowest.node);
  return (told) => {
    begun.draw(told.begun_per_second, told.slot_seconds);
    answered.draw(told.answered_per_second, told.slot_seconds);
    slowest.draw(told.answer_p99_ms, told.slot_seconds);
  };
}
