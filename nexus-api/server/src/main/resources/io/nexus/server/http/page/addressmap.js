// Draws the address space of a pool or pool group. A cell is a prefix, and links to its own map and allocations.

import { loadBoundBlocks, markCells } from "./blocks.js";
import { el, say } from "./dom.js";
import { plural, whole } from "./format.js";
import { href } from "./navigation.js";
import { section } from "./section.js";
import { get } from "./source.js";
import { link, note, poolLink } from "./ui.js";

/** @typedef {"leased" | "reserved" | "withheld" | "free" | "excluded"} State */
/** @typedef {{prefix: string, addresses: import("./states.js").Counts, not_allocatable: number, suspect: number, estimated: boolean}} Cell */
/** @typedef {{pool_id: string, prefix: string, cells: Cell[]}} PoolMap */

/** @type {State[]} */
const STATES = ["leased", "reserved", "withheld", "free", "excluded"];

/**
 * Returns the number of the cell's addresses that are in this state.
 *
 * @param {Cell} cell
 * @param {State} state
 */
function count(cell, state) {
  return state === "excluded" ? cell.not_allocatable : cell.addresses[state];
}

/**
 * @param {{view: string, id: string, prefix: string}} target the view of a pool or pool group, and the part to map or ""
 * @param {boolean} hasBlocks whether the id is that of a pool with blocks
 */
export function mapSection(target, hasBlocks) {
  const { id, prefix } = target;
  return section("Address space", async () => {
    /** @type {{pools: PoolMap[], total: Cell}} */
    const { pools: maps, total } = await get(`api/v1/pools/${encodeURIComponent(id)}/map?prefix=${encodeURIComponent(prefix)}`);
    const cells = maps.flatMap((map) => map.cells);
    const { legend, marks } = markCells(hasBlocks ? await loadBoundBlocks(id) : [], cells.map((cell) => cell.prefix));
    const detail = el("p", { class: "note cell-detail" }, "Select a cell to see its allocations. The arrow keys move between cells.");
    return [
      el("ul", { class: "map-legend" }, STATES.map((state) => el("li", {}, el("i", { class: state }), `${whole(count(total, state))} ${state}`))),
      total.suspect > 0 && el("p", { class: "map-legend" }, el("span", {}, el("i", { class: "suspect" }),
        link({ ...target, list: "suspects" }, `${total.estimated ? "About " : ""}${plural(total.suspect, "suspect address", "suspect addresses")}`),
        ", which a session may still use without a lease. Such an address counts as withheld during its wait. It then counts as free, but is given out last.")),
      legend,
      maps.map((map) => [
        note([map.pool_id !== id && [poolLink(map.pool_id), " · "], `${map.prefix}, one cell per /${map.cells[0].prefix.split("/")[1]}`]),
        grid(map, detail, marks),
      ]),
      detail,
    ];
  });
}

/**
 * Returns the cells of one pool, which together are one stop of the Tab key.
 *
 * @param {PoolMap} map
 * @param {HTMLElement} detail describes the cell under the pointer or with the focus
 * @param {ReturnType<typeof markCells>["marks"]} marks
 */
function grid(map, detail, marks) {
  const links = map.cells.map((cell, index) => {
    const used = STATES.filter((state) => count(cell, state) > 0);
    const total = used.reduce((sum, state) => sum + count(cell, state), 0);
    const counts = used.map((state) => `${whole(count(cell, state))} ${state}`).join(", ");
    const mark = marks.get(cell.prefix);
    const label = `${cell.prefix}: ${counts}${cell.suspect > 0 ? `; ${whole(cell.suspect)} suspect` : ""}${mark?.text ?? ""}`;
    const describe = () => say(detail, label);
    const layers = used.filter((state) => state !== "free").map((state) => {
      const layer = el("i", { class: state });
      layer.style.height = `${(count(cell, state) / total) * 100}%`;
      return layer;
    });
    // The search explains a single address, also one that has no lease.
    const target = total === 1 ? { find: cell.prefix.replace(/^([\d.]+)\/32$|\/128$/, "$1") } : { view: "pool", id: map.pool_id, prefix: cell.prefix };
    return el("a", {
      href: href(target), class: cell.suspect > 0 && "suspect", "aria-label": label, title: label, tabindex: index === 0 ? "0" : "-1",
      focus: describe, pointerenter: describe,
    }, layers, mark?.badge);
  });

  /** @param {KeyboardEvent} event */
  function move(event) {
    const columns = getComputedStyle(node).gridTemplateColumns.split(" ").length;
    const step = new Map([["ArrowLeft", -1], ["ArrowRight", 1], ["ArrowUp", -columns], ["ArrowDown", columns]]).get(event.key);
    const index = links.indexOf(event.target);
    if (step && !event.altKey && links[index + step]) {
      event.preventDefault();
      links[index].tabIndex = -1;
      links[index + step].tabIndex = 0;
      links[index + step].focus();
    }
  }

  const node = el("div", { class: "map", role: "group", "aria-label": `Map of ${map.prefix}`, keydown: move }, links);
  return node;
}
