// Shows refused logins and allocations with their reasons and remedies.

import { el } from "./dom.js";
import { whole } from "./format.js";
import { section } from "./section.js";
import { get } from "./source.js";
import { bngLink, commandLine, findLink, groupLink, note, poolLink, prose, table, time } from "./ui.js";

const REFRESH_SECONDS = 15;
const ROWS_MAX = 20;

/**
 * @typedef {object} Refusal the refusals of one subscriber, BNG, pool and reason
 * @property {number} first_at_ms
 * @property {number} last_at_ms
 * @property {number} count
 * @property {string} subscriber_id
 * @property {string} bng
 * @property {string} pool_id
 * @property {boolean} is_group
 * @property {string} reason
 * @property {string} message
 * @property {string} advice
 * @property {string} remedy a command, or ""
 */

/** @typedef {{subscriber?: string, bng?: string, pool?: string, since?: string, limit?: string}} RefusalFilter */

/**
 * Returns a section with the latest refusals of all nodes, or null if the credential may not read them.
 *
 * @param {RefusalFilter} filter `pool` also takes a pool group
 * @param {import("./views.js").ViewContext} context
 */
export function refusalsSection(filter, context) {
  if (!context.identity.permissions.includes("read")) {
    return null;
  }
  const node = section("Refused logins", async () => {
    const query = new URLSearchParams({ limit: String(ROWS_MAX), ...filter });
    const answer = await get(`api/v1/refusals?${query}`);
    return [
      missingNodes(answer.missing_nodes),
      refusalTable(answer.refusals),
      answer.truncated && note(`Only the latest ${whole(answer.refusals.length)} are shown.`),
    ];
  }, REFRESH_SECONDS);
  node.classList.add("refusals");
  return node;
}

/** @param {{name: string, failure: string}[]} nodes the nodes whose entries an answer lacks */
export function missingNodes(nodes) {
  return nodes.map((node) => el("p", { class: "warn" }, `The entries of ${node.name} are missing: ${node.failure}.`));
}

/** @param {Refusal[]} refusals */
function refusalTable(refusals) {
  return table(refusals, [
    ["Last", (row) => [time(row.last_at_ms), row.count > 1 && note([`${whole(row.count)} times since `, time(row.first_at_ms)])]],
    ["Subscriber", (row) => row.subscriber_id && findLink(row.subscriber_id)],
    ["BNG", (row) => row.bng && bngLink(row.bng)],
    ["Pool", (row) => row.pool_id && (row.reason === "NO_SUCH_POOL" ? row.pool_id : (row.is_group ? groupLink : poolLink)(row.pool_id))],
    ["Reason", (row) => [el("b", {}, row.reason), note(prose(`${row.message} ${row.advice}`)), row.remedy && commandLine(row.remedy)], "wide"],
  ], "No login or allocation was refused recently.");
}
