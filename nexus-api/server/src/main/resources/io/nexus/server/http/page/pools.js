// The pools as a table that sorts and filters itself here: the node sends all of them, the page draws a few.

import { overlap, owned, parse } from "./address.js";
import { el, keep, mark, say } from "./dom.js";
import { names, percent, plural, rate, size, span } from "./format.js";
import { pressure } from "./model.js";
import { remember, remembered } from "./navigation.js";
import { inOneLine } from "./states.js";
import { poolLink } from "./ui.js";

const FIRST_ROWS = 50;
const MORE_ROWS = 200;

const text = new Intl.Collator("en", { numeric: true }).compare;

/** `by` sorts ascending; `down`: the first click shows the greatest first. */
const COLUMNS = [
  { key: "pool", name: "Pool", by: (a, b) => text(a.id, b.id) },
  { key: "use", name: "Used", by: (a, b) => a.addresses.used - b.addresses.used, down: true },
  { key: "count", name: "Leased", by: (a, b) => a.addresses.leased - b.addresses.leased, down: true, number: true },
  { key: "begun", name: "New /s", by: (a, b) => a.begun - b.begun, down: true, number: true },
  { key: "net", name: "Net change /h", by: (a, b) => a.net - b.net, down: true, number: true },
  { key: "full", name: "Full at this rate in", by: (a, b) => (a.fullIn === b.fullIn ? b.addresses.used - a.addresses.used : a.fullIn - b.fullIn), number: true },
  { key: "owner", name: "Leader", by: (a, b) => text(a.owner?.name ?? "", b.owner?.name ?? "") || a.segment - b.segment },
];

/** @param isLimited true if the credential sees only some pools */
export function pools(section, isLimited) {
  const head = section.querySelector("thead tr");
  const body = section.querySelector("tbody");
  const filter = section.querySelector("input");
  const note = section.querySelector(".note");
  const more = section.querySelector(".more");
  const order = { column: COLUMNS[1], down: true };
  let all = [];
  let rows = FIRST_ROWS;

  for (const column of COLUMNS) {
    const sort = () => {
      order.down = order.column === column ? !order.down : Boolean(column.down);
      order.column = column;
      draw();
    };
    head.append(el("th", { scope: "col", class: column.key + (column.number ? " number" : "") },
      el("button", { type: "button", click: sort }, column.name)));
  }
  filter.addEventListener("input", () => showRows(FIRST_ROWS));
  more.addEventListener("click", () => showRows(rows + MORE_ROWS));

  /** @param {number} count */
  function showRows(count) {
    rows = count;
    remember({ poolFilter: filter.value, poolRows: rows });
    draw();
  }

  function draw() {
    COLUMNS.forEach((column, i) => mark(head.children[i], "aria-sort",
      order.column !== column ? null : order.down ? "descending" : "ascending"));
    const wanted = matcher(filter.value);
    const found = all.filter(wanted).sort((a, b) => (order.column.by(a, b) || text(b.id, a.id)) * (order.down ? -1 : 1));
    keep(body, found.slice(0, rows), (pool) => `${pool.id} ${pool.instance} ${pool.thresholds ?? ""}`, make, update);
    say(note, all.length === 0 && isLimited ? "No pools are in the scope of this credential."
      : all.length === 0 ? "No pools exist yet. Run nexus pool create to add one."
      : found.length === all.length ? plural(all.length, "pool")
      : `${found.length} of ${plural(all.length, "pool")}`);
    more.hidden = found.length <= rows;
    say(more, `Show ${Math.min(MORE_ROWS, found.length - rows)} more`);
  }

  return {
    update(model) {
      all = model.pools;
      draw();
    },
    /** Shows the pools that match the words, unless the user has returned to a view in which they had changed the filter. */
    show(words) {
      filter.value = remembered().poolFilter ?? words;
      rows = remembered().poolRows ?? FIRST_ROWS;
      draw();
    },
  };
}

/** Every word must be in the name, prefix, group, space, owner or state; a prefix, "segment 3", "full" and "nearly full" are understood. */
function matcher(words) {
  const wanted = words.trim().toLowerCase();
  if (wanted === "full" || wanted === "nearly full") {
    return (pool) => pressure(pool) === (wanted === "full" ? "bad" : "warn");
  }
  const segment = /^segment (\d+)$/.exec(wanted);
  if (segment) {
    return (pool) => pool.segment === Number(segment[1]);
  }
  const prefix = parse(wanted);
  if (prefix) {
    return (pool) => overlap(owned(pool), prefix);
  }
  const parts = wanted.split(/\s+/).filter(Boolean);
  return (pool) => {
    const here = `${pool.id} ${pool.range ?? pool.cidr} ${pool.groups.join(" ")} ${pool.space} ${pool.owner?.name ?? ""} ${pool.state}`.toLowerCase();
    return parts.every((part) => here.includes(part));
  };
}

function make(pool) {
  const ticks = (pool.thresholds ?? []).map((percents) => el("s", { "data-at": percents }));
  const bar = el("span", { class: "bar" }, el("i"), el("i", { class: "resting" }), ticks);
  const cells = {
    pool: [el("b", {}, poolLink(pool.id)), el("span", { class: "cidr" })],
    use: [bar, el("span", { class: "share" })],
    count: [], begun: [], net: [], full: [],
    owner: [el("i", { class: "swatch" }), el("span")],
  };
  return el("tr", {}, COLUMNS.map((column) => el(column.key === "pool" ? "th" : "td",
    { class: column.key + (column.number ? " number" : ""), scope: column.key === "pool" ? "row" : null }, cells[column.key])));
}

function update(row, pool) {
  const [name, use, count, begun, net, full, owner] = row.children;
  mark(row, "class", pressure(pool));
  const state = pool.state === "ACTIVE" ? "" : pool.state.toLowerCase();
  const given = pool.cidr.includes(":") ? `allocates /${pool.prefix}` : "";
  const groups = pool.groups.length > 0 && `${pool.groups.length > 1 ? "groups" : "group"} ${names(pool.groups, 2)}`;
  say(name.lastChild, [pool.range ?? pool.cidr, given, groups, pool.space !== "default" && `space ${pool.space}`, state].filter(Boolean).join(" · "));

  const [leasedBar, withheldBar, ...ticks] = use.firstChild.children;
  const { leased, withheld, used } = pool.addresses;
  const perAddress = used / Math.max(1, leased + withheld);
  leasedBar.style.width = `${leased * perAddress * 100}%`;
  withheldBar.style.width = `${withheld * perAddress * 100}%`;
  ticks.forEach((tick) => {
    tick.style.left = `${tick.dataset.at}%`;
  });
  say(use.lastChild, percent(used));
  mark(use, "title", inOneLine(pool.addresses));

  say(count, `${size(leased)} of ${size(pool.size)}`);
  say(begun, pool.begun > 0 ? rate(pool.begun) : "–");
  say(net, pool.net !== 0 ? `${pool.net > 0 ? "+" : ""}${rate(pool.net)}` : "–");
  say(full, pool.full ? "full" : pool.fullIn < Infinity ? span(pool.fullIn) : "–");
  mark(owner.firstChild, "class", pool.owner ? `swatch c${pool.owner.color}` : "swatch none");
  say(owner.lastChild, pool.owner?.name ?? "none");
}
