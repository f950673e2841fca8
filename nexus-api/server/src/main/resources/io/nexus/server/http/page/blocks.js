// Shows blocks: the prefixes of a pool that are each bound to one BNG, which announces them in place of host routes.

import { parse } from "./address.js";
import { el } from "./dom.js";
import { names, whole } from "./format.js";
import { section } from "./section.js";
import { get } from "./source.js";
import { bngLink, chip, command, link, note, poolLink, table, time } from "./ui.js";

/** @typedef {{prefix: string, pool_id: string, gateway_id: string, state: string, own_leases: number, other_leases: number, until: number}} Block */
/** @typedef {import("./poollists.js").Column} Column */

const BNG_ROWS = 50;
const PAGE_SIZE_MAX = 10000;
/** Successive multiples of this angle give hues that are far apart. */
const GOLDEN_ANGLE = 137.5;

/**
 * Returns the columns of a table of blocks.
 *
 * @param {Column} second names the block's BNG or pool
 * @returns {Column[]}
 */
export function blockColumns(second) {
  return [
    ["Block", (block) => link({ view: "pool", id: block.pool_id, prefix: block.prefix }, block.prefix)],
    second,
    ["State", (block) => [chip(block.state.toLowerCase(), block.state === "PAUSED" ? "warn" : ""), block.until > 0 && [" until ", time(block.until * 1000)]]],
    ["Own leases", (block) => block.gateway_id && whole(block.own_leases), "number"],
    ["Other leases", (block) => block.gateway_id && whole(block.other_leases), "number"],
  ];
}

/**
 * Returns the list of a BNG's blocks, which is empty if it has none.
 *
 * @param {string} gateway
 */
export function bngBlocksSection(gateway) {
  return section(null, async () => {
    const page = await get(`api/v1/blocks?${new URLSearchParams({ gateway, page_size: String(BNG_ROWS) })}`);
    return page.blocks.length > 0 && [
      el("h3", {}, "Blocks"),
      table(page.blocks, blockColumns(["Pool", (block) => poolLink(block.pool_id)])),
      page.next_page_token && note(`These are the first ${BNG_ROWS} blocks. The command lists all.`),
      el("p", {}, command(["nexus", "block", "list", `--bng=${gateway}`])),
    ];
  });
}

/**
 * Resolves to all bound blocks of a pool, which has at most 65,536.
 *
 * @param {string} pool
 */
export async function loadBoundBlocks(pool) {
  /** @type {Block[]} */
  const blocks = [];
  let token = "";
  do {
    const page = await get(`api/v1/blocks?${new URLSearchParams({ pool_id: pool, page_size: String(PAGE_SIZE_MAX), page_token: token })}`);
    blocks.push(...page.blocks);
    token = page.next_page_token;
  } while (token);
  return blocks.filter((block) => block.gateway_id);
}

/**
 * Marks the cells of an address map with the BNGs of their blocks. Each BNG gets a number and a colour.
 *
 * @param {Block[]} blocks bound blocks of one length
 * @param {string[]} cells prefixes of one length
 * @returns {{legend: import("./ui.js").Content, marks: Map<string, {badge: HTMLElement, text: string}>}} the marks are by cell
 */
export function markCells(blocks, cells) {
  if (blocks.length === 0 || cells.length === 0) {
    return { legend: null, marks: new Map() };
  }
  // A cell and a block overlap if they agree in the bits of the shorter prefix.
  const length = Math.min(...[cells[0], blocks[0].prefix].map((prefix) => Number(prefix.split("/")[1])));
  const keyOf = (/** @type {string} */ prefix) => parse(`${prefix.split("/")[0]}/${length}`)?.from;
  /** @type {Map<bigint | undefined, Set<string>>} */
  const byKey = new Map();
  for (const block of blocks) {
    const key = keyOf(block.prefix);
    byKey.set(key, (byKey.get(key) ?? new Set()).add(block.gateway_id));
  }
  const gateways = [...new Set(blocks.map((block) => block.gateway_id))].sort();
  const badge = (/** @type {string[]} */ owners) => {
    const index = gateways.indexOf(owners[0]);
    const node = el("b", { class: "badge" }, owners.length > 1 ? "+" : String(index + 1));
    node.style.background = owners.length > 1 ? "" : `hsl(${index * GOLDEN_ANGLE + 40} 75% 75%)`;
    return node;
  };
  const marked = cells.map((cell) => ({ cell, owners: [...byKey.get(keyOf(cell)) ?? []] })).filter(({ owners }) => owners.length > 0);
  const shown = new Set(marked.flatMap(({ owners }) => owners));
  return {
    marks: new Map(marked.map(({ cell, owners }) => [cell, { badge: badge(owners), text: `; bound to ${names(owners)}` }])),
    legend: shown.size > 0 && el("ul", { class: "map-legend" }, el("li", {}, "Blocks are bound to:"),
      gateways.filter((gateway) => shown.has(gateway)).map((gateway) => el("li", {}, badge([gateway]), bngLink(gateway))),
      marked.some(({ owners }) => owners.length > 1) && el("li", {}, badge(gateways), "several BNGs")),
  };
}
