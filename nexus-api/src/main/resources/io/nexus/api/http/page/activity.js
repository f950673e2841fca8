// The last quarter of an hour as lines.

import { el, say, shape, mark } from "./dom.js";
import { rate, span } from "./format.js";

const WIDTH = 300;
const HEIGHT = 40;
const SLOTS = 90;

function chart(title, unit, about) {
  const now = el("b");
  const most = el("span", { class: "most" });
  const paths = [shape("path", { class: "area" }), shape("path", { class: "line" })];
  const picture = shape("svg", { viewBox: `0 0 ${WIDTH} ${HEIGHT}`, preserveAspectRatio: "none", role: "img" }, ...paths);
  const node = el("figure", { title: about }, el("figcaption", {}, title, most, now), picture);
  return {
    node,
    draw(values, seconds) {
      const last = values.at(-1) ?? 0;
      const top = Math.max(...values, 0);
      say(now, values.length === 0 || (unit === "ms" && last === 0) ? "–" : `${rate(last)} ${unit}`);
      say(most, top > 0 ? `peak ${rate(top)}` : "");
      const points = values.map((value, i) => [
        WIDTH - ((values.length - 1 - i) / (SLOTS - 1)) * WIDTH,
        HEIGHT - 1 - (top > 0 ? value / top : 0) * (HEIGHT - 4),
      ].map((at) => at.toFixed(1)).join(" "));
      const line = points.length < 2 ? "" : `M${points.join("L")}`;
      mark(paths[0], "d", line && `${line}V${HEIGHT}H${points[0].split(" ")[0]}Z`);
      mark(paths[1], "d", line);
      mark(picture, "aria-label", `${title}, last ${span(values.length * seconds)}: now ${rate(last)} ${unit}, peak ${rate(top)}`);
    },
  };
}

export function activity(place) {
  const begun = chart("New allocations", "/s", "New allocations in the whole cluster");
  const answered = chart("Allocate requests to this node", "/s", "Includes retries and rejected requests");
  const slowest = chart("Allocate latency, p99", "ms", "99th percentile latency of allocate requests to this node");
  place.append(begun.node, answered.node, slowest.node);
  return (told) => {
    begun.draw(told.begun_per_second, told.slot_seconds);
    answered.draw(told.answered_per_second, told.slot_seconds);
    slowest.draw(told.answer_p99_ms, told.slot_seconds);
  };
}
