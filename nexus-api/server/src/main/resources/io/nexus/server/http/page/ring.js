// The ring: a thick arc for each segment in the colour of its owner, thin ones inside it for its other members.

import { el, keep, mark, say, shape } from "./dom.js";
import { names, plural, size, span } from "./format.js";
import { isUp } from "./model.js";

const MIDDLE = 200;
const OWNER = [146, 176];
const MEMBER = { top: 139, width: 6, gap: 3 };
const NUMBER = 189;
const GAP = 2.5;
const POOLS_SHOWN = 24;

/** @param filter shows the pools of a segment in the table */
export function ring(section, filter) {
  const picture = section.querySelector(".picture");
  const details = section.querySelector(".segment");
  const arcs = shape("g", { role: "listbox", "aria-label": "Segments" });
  const title = shape("text", { class: "title", x: MIDDLE, y: MIDDLE - 8 });
  const lines = [16, 35].map((y) => shape("text", { class: "line", x: MIDDLE, y: MIDDLE + y }));
  picture.append(shape("svg", { viewBox: "0 0 400 400" }, arcs, title, ...lines));
  let model = null;
  let chosen = 0;
  let hovered = 0;

  function choose(number) {
    chosen = number;
    draw();
  }

  function key(event) {
    const step = { ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1 }[event.key];
    const at = Number(event.currentTarget.dataset.key);
    if (step) {
      event.preventDefault();
      const count = model.segments.length;
      choose(((at - 1 + step + count) % count) + 1);
      arcs.querySelector(`[data-key="${chosen}"]`).focus();
    } else if (event.key === "Enter" || event.key === " ") {
      event.preventDefault();
      choose(chosen === at ? 0 : at);
    } else if (event.key === "Escape") {
      choose(0);
    }
  }

  function make(segment) {
    const number = segment.segment;
    return shape("g", {
      role: "option",
      click: () => choose(chosen === number ? 0 : number),
      pointerenter: () => hover(number),
      pointerleave: () => hover(0),
      keydown: key,
    });
  }

  function hover(number) {
    hovered = number;
    center();
  }

  function center() {
    const segment = model.segments.find((each) => each.segment === (hovered || chosen));
    if (segment) {
      say(title, `Segment ${segment.segment}`);
      say(lines[0], segment.owner ? `leader ${segment.owner.name}` : "no leader");
      say(lines[1], `${size(segment.allocations)} allocated in ${plural(segment.pools, "pool")}`);
    } else {
      say(title, plural(model.segments.length, "segment"));
      say(lines[0], plural(model.meta?.pools ?? 0, "pool"));
      say(lines[1], "");
    }
  }

  function draw() {
    const count = model.segments.length;
    keep(arcs, model.segments, (segment) => segment.segment, make, (group, segment) => {
      drawSegment(group, segment, count);
      mark(group, "aria-selected", segment.segment === chosen);
      mark(group, "tabindex", segment.segment === (chosen || 1) ? 0 : -1);
    });
    center();
    describe(details, model.segments.find((segment) => segment.segment === chosen), filter);
  }

  return (now) => {
    model = now;
    draw();
  };
}

function drawSegment(group, segment, count) {
  const owner = segment.owner;
  const others = segment.members.filter((member) => member !== owner);
  const [from, to] = [segment.segment - 1, segment.segment].map((edge) => (edge / count) * 2 * Math.PI);
  const tracks = [
    { key: "owner", d: arc(...OWNER, from, to), class: owner ? `c${owner.color}` : "none" },
    ...others.map((member, i) => {
      const top = MEMBER.top - i * (MEMBER.width + MEMBER.gap);
      return { key: `m${i}`, d: arc(top - MEMBER.width, top, from, to), class: `c${member.color}${isUp(member) ? "" : " away"}` };
    }),
  ];
  if (!group.firstChild) {
    group.append(shape("g"), shape("text", { class: "number" }, String(segment.segment)));
  }
  const [x, y] = point(NUMBER, (from + to) / 2); // moves when a segment is added
  mark(group.lastChild, "x", x.toFixed(1));
  mark(group.lastChild, "y", (y + 4).toFixed(1));
  keep(group.firstChild, tracks, (track) => track.key, () => shape("path"), (path, track) => {
    mark(path, "d", track.d);
    mark(path, "class", track.class);
  });
  const pools = plural(segment.pools, "pool");
  mark(group, "aria-label", `Segment ${segment.segment}, ${owner ? `leader ${owner.name}` : "no leader"}, ${pools}`);
}

function point(radius, angle) {
  return [MIDDLE + radius * Math.sin(angle), MIDDLE - radius * Math.cos(angle)];
}

/** Between two radii and two angles, clockwise from the top, less half a gap on both sides. */
function arc(inner, outer, from, to) {
  const edge = (radius, angle, side) => point(radius, angle + (side * GAP) / 2 / radius).map((at) => at.toFixed(2)).join(" ");
  const large = to - from > Math.PI ? 1 : 0;
  return `M${edge(outer, from, 1)}A${outer} ${outer} 0 ${large} 1 ${edge(outer, to, -1)}`
    + `L${edge(inner, to, -1)}A${inner} ${inner} 0 ${large} 0 ${edge(inner, from, 1)}Z`;
}

function describe(place, segment, filter) {
  if (!segment) {
    keep(place, ["hint"], (key) => key, () => el("p", { class: "note" },
      "Thick arcs show leaders, thin arcs show the other voters. Select a segment to see its pools."));
    return;
  }
  const number = segment.segment;
  const others = segment.members.filter((member) => member !== segment.owner).map((member) => member.name);
  const age = segment.staleness_ms < 0 ? "of unknown age" : segment.staleness_ms < 1000 ? "less than a second old"
    : `${span(segment.staleness_ms / 1000)} old`;
  const text = `${segment.owner ? `${segment.owner.name} is the leader` : "The segment has no leader"}`
    + `${others.length > 0 ? `; ${names(others, 4)} ${others.length === 1 ? "is the other voter" : "are the other voters"}` : ""}. `
    + `The local replica is ${segment.condition}, and its data is ${age}.`;
  const pools = [...segment.poolList].sort((a, b) => b.utilization - a.utilization);
  keep(place, [`about ${number}`, `pools ${number}`], (key) => key, (key) => el(key.startsWith("about") ? "p" : "ul"));
  say(place.firstChild, text);
  const shown = pools.slice(0, POOLS_SHOWN).map((pool) => ({ key: `pool ${pool.id}`, text: pool.id, find: pool.id }));
  if (pools.length > POOLS_SHOWN) {
    shown.push({ key: "more", text: `all ${pools.length} pools`, find: `segment ${number}` });
  }
  keep(place.lastChild, shown, (item) => item.key, (item) => el("li", {},
    el("button", { type: "button", class: "link", click: () => filter(item.find) }, item.text)));
}
