// The shadow report: what all nodes have seen of RADIUS traffic, and whether Nexus can replace the old allocator.

import { addressOf, REFRESH_SECONDS } from "./bngs.js";
import { el } from "./dom.js";
import { span, whole } from "./format.js";
import { section } from "./section.js";
import { get } from "./source.js";
import { bngLink, chip, command, commandLine, findLink, heading, link, note, poolLink, table, time, viewForm } from "./ui.js";

/** @typedef {{subscriber_id: string, bng: string, session_id: string}} Party */
/** @typedef {{address: string, pool_id: string, holder: Party, reporter: Party, state: string, last_ms: number}} Conflict */
/** @typedef {{address: string, packets: number, drops: {cause: string, count: number, advice: string}[]}} Sender */

/**
 * The response of GET /api/v1/radius/report.
 *
 * @typedef {object} Report
 * @property {boolean} safe_to_cut_over
 * @property {{message: string, commands: string[]}[]} obstacles
 * @property {{bng: string, step: string, copied_sessions: number, direct_sessions: number, blocked_by: string[], next: string,
 *   commands: string[]}[]} steps
 * @property {string[]} blind_spots
 * @property {number} since_seconds
 * @property {{node_id: string, name: string, failure: string}[]} nodes
 * @property {{bng: string, reports: number, interim_updates: number, first_seen_in_interim: number, unrecorded: number,
 *   last_failure: string}[]} bngs
 * @property {{bng: string, attribute: string, logins: number, reports: number}[]} missing_attributes
 * @property {Sender[]} senders
 * @property {{bng: string, space: string, first: string, last: string, count: number}[]} uncovered
 * @property {string[]} pool_commands
 * @property {Conflict[]} conflicts
 */

const ROWS_MAX = 100;
/** @type {Record<string, [text: string, level: "" | "warn" | "bad"]>} */
const CONFLICT_STATES = { LASTING: ["lasting", "bad"], RECLAIM_REFUSED: ["reclaim refused", "bad"], HOLDER_SILENT: ["holder silent", "warn"], ENDED: ["ended", ""] };

/** @param {import("./views.js").ViewContext} context */
export function shadowView({ identity, params }) {
  if (identity.scope) {
    return [heading("Shadow report"), note("The report mixes the traffic of all pools, so it needs a credential without limits.")];
  }
  const since = params.get("since") || "1h";
  return [
    heading("Shadow report"),
    viewForm({ view: "shadow" }, "Show", el("label", {}, "Period, such as 30m, 12h or 7d", el("input", { name: "since", value: since, required: true }))),
    section(null, async () => reportContent(await get(`api/v1/radius/report?since=${encodeURIComponent(since)}`)), REFRESH_SECONDS),
    el("p", {}, command(["nexus", "radius", "report", `--since=${since}`])),
  ];
}

/** @param {Report} report */
function reportContent(report) {
  const part = (/** @type {string} */ title, /** @type {import("./ui.js").Content} */ content) => el("section", {}, el("h3", {}, title), content);
  const lines = (/** @type {string[]} */ commands) => commands.map((line) => el("div", {}, commandLine(line)));
  return [
    el("h3", {}, report.safe_to_cut_over ? "It is safe to cut over" : "It is not safe to cut over",
      chip(`last ${span(report.since_seconds)}`, report.safe_to_cut_over ? "good" : "warn")),
    report.obstacles.map((obstacle) => [el("p", { class: "warn" }, obstacle.message), lines(obstacle.commands)]),
    report.steps.length > 0 && part("Steps", firstRows(report.steps, [
      ["BNG", (row) => row.bng && bngLink(row.bng)],
      ["Step", (row) => chip(row.step.toLowerCase().replace("_", " "), row.blocked_by.length > 0 ? "warn" : "good")],
      ["Copied sessions", (row) => whole(row.copied_sessions), "number"],
      ["Direct sessions", (row) => whole(row.direct_sessions), "number"],
      ["Blocked by", (row) => row.blocked_by.join(", ")],
      ["Next", (row) => [row.next, lines(row.commands)]],
    ], "")),
    report.blind_spots.length > 0 && part("What shadow mode cannot see", el("ul", {}, report.blind_spots.map((text) => el("li", {}, text)))),
    part("Accounting", firstRows(report.bngs, [
      ["BNG", (row) => row.bng && bngLink(row.bng)],
      ["Packets", (row) => whole(row.reports), "number"],
      ["Interim-Updates", (row) => whole(row.interim_updates), "number"],
      ["First seen in an Interim-Update", (row) => whole(row.first_seen_in_interim), "number"],
      ["Not recorded", (row) => whole(row.unrecorded), "number"],
      ["Last failure", (row) => row.last_failure],
    ], "No accounting arrived.")),
    report.missing_attributes.length > 0 && part("Packets without a recommended attribute", firstRows(report.missing_attributes, [
      ["BNG", (row) => row.bng && bngLink(row.bng)],
      ["Lacks", (row) => row.attribute],
      ["Logins", (row) => whole(row.logins), "number"],
      ["Packets", (row) => whole(row.reports), "number"],
    ], "")),
    part("Address conflicts", conflictTable(report.conflicts)),
    part("Addresses outside every pool", [
      firstRows(report.uncovered, [
        ["First", (row) => row.first],
        ["Last", (row) => row.last],
        ["Count", (row) => whole(row.count), "number"],
        ["Space", (row) => row.space],
        ["BNG", (row) => row.bng && bngLink(row.bng)],
      ], "None."),
      report.pool_commands.length > 0 && note("These commands create pools for them. Check each range against your address plan."),
      lines(report.pool_commands.slice(0, ROWS_MAX)),
    ]),
    part("Dropped packets", dropTable(report.senders)),
  ];
}

/**
 * Like `table`, but cuts off a long list.
 *
 * @template T
 * @param {T[]} rows
 * @param {[name: string, cell: (row: T) => import("./ui.js").Content, className?: string][]} columns
 * @param {string} empty
 */
function firstRows(rows, columns, empty) {
  return [
    table(rows.slice(0, ROWS_MAX), columns, empty),
    rows.length > ROWS_MAX && note(`These are the first ${ROWS_MAX} of ${whole(rows.length)} rows. "nexus radius report -o json" prints all.`),
  ];
}

/** @param {Conflict[]} conflicts */
export function conflictTable(conflicts) {
  const party = (/** @type {Party} */ { subscriber_id: id, bng }) => [id && findLink(id), bng && [" at ", bngLink(bng)]];
  return [
    firstRows(conflicts, [
      ["Address", (row) => findLink(row.address)],
      ["State", (row) => chip(...(CONFLICT_STATES[row.state] ?? [row.state, ""]))],
      ["Pool", (row) => poolLink(row.pool_id)],
      ["Holder", (row) => party(row.holder)],
      ["Second session", (row) => party(row.reporter)],
      ["Last seen", (row) => time(row.last_ms)],
    ], "Accounting showed no address conflict."),
    conflicts.some((row) => row.state === "LASTING") && note(["The ", link({ view: "alerts" }, "alerts"), " have the command that ends each lasting conflict."]),
  ];
}

/** @param {Sender[]} senders */
export function dropTable(senders) {
  return firstRows(senders.flatMap(({ address, drops }) => drops.map((drop) => ({ address, ...drop }))), [
    ["Sender", (row) => row.address],
    ["Dropped", (row) => whole(row.count), "number"],
    ["Cause", (row) => row.cause],
    ["Advice", (row) => row.advice],
  ], "No packet was dropped.");
}

/** @param {Report} report */
export function unreachable(report) {
  return report.nodes.filter((node) => node.failure)
    .map((node) => el("p", { class: "warn" }, `The counts of ${node.name || node.node_id} are missing: ${node.failure}.`));
}

/**
 * Returns the text by which the report names a BNG, such as "bng-1 (192.0.2.1)".
 *
 * @param {import("./bngs.js").BngIdentity} identity
 */
export function describe(identity) {
  const address = addressOf(identity);
  return identity.name && address ? `${identity.name} (${address})` : identity.name || address;
}
