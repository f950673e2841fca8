// The paged lists of a pool or pool group. A later page has a URL of its own: &list=allocations&page=TOKEN.

import { blockColumns } from "./blocks.js";
import { el } from "./dom.js";
import { section } from "./section.js";
import { get } from "./source.js";
import { bngLink, findLink, link, poolLink, table, time } from "./ui.js";

const PREVIEW_ROWS = 10;
const PAGE_ROWS = 50;

/**
 * @param {string} id a pool or pool group
 * @param {URLSearchParams} params
 */
export function allocationsSection(id, params) {
  return pagedSection("Allocations", id, params,
    (query) => get(`api/v1/pools/${encodeURIComponent(id)}/allocations?${query}`), [
      ["Address", (row) => findLink(address(row.ip, row.prefix))],
      ["Subscriber", (row) => findLink(row.subscriber_id)],
      ["BNG", (row) => row.gateway_id && bngLink(row.gateway_id)],
      ["Circuit", (row) => row.circuit_id],
      ["Since", (row) => time(row.timestamp)],
      ["Expires", (row) => [row.expires_at ? time(row.expires_at) : row.alloc_type === "permanent" ? "never" : "with its session", row.state === "offered" && " (offer)"]],
      ...(params.get("view") === "group" ? [/** @type {Column} */ (["Pool", (row) => poolLink(row.pool_id)])] : []),
    ]);
}

/**
 * Lists the suspect addresses, each with the lease that has ended.
 *
 * @param {string} id a pool or pool group
 * @param {URLSearchParams} params
 */
export function suspectsSection(id, params) {
  return pagedSection("Suspects", id, params, async (query) => {
    const page = await get(`api/v1/pools/${encodeURIComponent(id)}/allocations?suspect=true&${query}`);
    return { ...page, suspects: page.allocations };
  }, [
    ["Address", (row) => findLink(address(row.ip, row.prefix))],
    ["Possibly still used by", (row) => findLink(row.subscriber_id)],
    ["BNG", (row) => row.gateway_id && bngLink(row.gateway_id)],
    ["Circuit", (row) => row.circuit_id],
    ["Pool", (row) => poolLink(row.pool_id)],
  ]);
}

/**
 * @param {string} id a pool
 * @param {URLSearchParams} params
 */
export function reservationsSection(id, params) {
  return pagedSection("Reservations", id, params,
    (query) => get(`api/v1/pools/${encodeURIComponent(id)}/reservations?${query}`), [
      ["Address", (row) => findLink(address(row.ip, row.prefix_length))],
      ["Reserved for", (row) => (row.kind === "SUBSCRIBER" ? findLink(row.name) : `${row.kind} ${row.name}`)],
    ]);
}

/**
 * @param {string} id a pool with blocks
 * @param {URLSearchParams} params
 */
export function blocksSection(id, params) {
  return !params.get("prefix") && pagedSection("Blocks", id, params, (query) => {
    query.delete("prefix");
    query.set("pool_id", id);
    return get(`api/v1/blocks?${query}`);
  }, blockColumns(["BNG", (block) => block.gateway_id && bngLink(block.gateway_id)]));
}

/** @typedef {[name: string, cell: (row: any) => import("./ui.js").Content, className?: string]} Column */

/**
 * @param {string} title in lower case, it also names the list in the URL and in the response
 * @param {string} id
 * @param {URLSearchParams} params
 * @param {(query: URLSearchParams) => Promise<any>} load
 * @param {Column[]} columns
 */
function pagedSection(title, id, params, load, columns) {
  const list = title.toLowerCase();
  const prefix = params.get("prefix") ?? "";
  const page = params.has("list") ? params.get("page") ?? "" : "";
  const target = { view: params.get("view") ?? "", id, prefix, list };
  if (params.has("list") && params.get("list") !== list) {
    return null;
  }
  const node = section(title, async () => {
    const rows = params.has("list") || prefix ? PAGE_ROWS : PREVIEW_ROWS;
    const answer = await load(new URLSearchParams({ prefix, page_size: String(rows), page_token: page }));
    const next = answer.next_page_token;
    return [
      table(answer[list], columns, next ? "None on this page." : "None."),
      el("nav", { class: "pages", "aria-label": `Pages of ${list}` }, page && link(target, "First page"), next && link({ ...target, page: next }, "Next page")),
    ];
  });
  node.classList.add(list);
  return node;
}

/**
 * Returns an address, or a delegated prefix with its length.
 *
 * @param {string} ip
 * @param {number} length
 */
export function address(ip, length) {
  return length === (ip.includes(":") ? 128 : 32) ? ip : `${ip}/${length}`;
}
