// The list of BNGs, and the parts that the other views about BNGs share with it.

import { el } from "./dom.js";
import { plural, span, whole } from "./format.js";
import { section } from "./section.js";
import { get } from "./source.js";
import { staleness } from "./staleness.js";
import { chip, command, heading, link, note, table, time, viewForm } from "./ui.js";

/** @typedef {{name: string, ipv4: string, ipv6: string, source: string}} BngIdentity */
/**
 * @typedef {{last_call_ms: number, last_table_ms: number, agreed: number, added: number, removed: number, conflicts: number,
 *   unplaced: number, unplaced_served: number, unplaced_ranges: string[], overdue_since_ms: number, duplicate_id: boolean}} Sync
 */

/**
 * @typedef {object} Reporting the figures of a BNG, in one pool or in all
 * @property {number} leases
 * @property {number} kept
 * @property {number} conflicts
 * @property {number} last_report_ms
 * @property {number} requested_interval_seconds
 * @property {number} observed_interval_seconds
 */

/**
 * @typedef {Reporting & {identities: BngIdentity[], state: string, interval_too_long: boolean, sessions: number,
 *   paths: {name: string, sessions: number, last_report_ms: number, silent: boolean}[], unmeasured_sessions: number,
 *   disproved_ms: number, sync: Sync, synchronizes: boolean, tables: string, duplicate_id_pools: string[], pools_without_calls: string[],
 *   pools: (Reporting & {pool_id: string})[]}} Bng
 */

export const REFRESH_SECONDS = 15;

/** @param {import("./views.js").ViewContext} context */
export function bngsView({ identity }) {
  return [
    heading("BNGs"),
    note(["A BNG is listed while it has a session or login, on RADIUS or the API, or while it synchronizes. ",
      !identity.scope && ["The ", link({ view: "shadow" }, "shadow report"), " shows dropped packets, conflicts and whether it is safe to cut over."]]),
    viewForm({ view: "bng" }, "Open", el("label", {}, "Name, address or gateway id",
      el("input", { name: "id", required: true, autocomplete: "off", autocapitalize: "off", spellcheck: "false" }))),
    section(null, async () => bngTable(await get("api/v1/bngs")), REFRESH_SECONDS),
    el("p", {}, command(["nexus", "bng", "list"])),
  ];
}

/** @param {{bngs: Bng[], total: number, expiry_suspended: boolean, as_of: import("./staleness.js").AsOf}} list */
function bngTable({ bngs, total, expiry_suspended: isSuspended, as_of: asOf }) {
  /** @type {Map<string, number>} */
  const countByName = new Map();
  bngs.forEach(({ identities: [{ name }] }) => countByName.set(name, (countByName.get(name) ?? 0) + 1));
  const nameLink = (/** @type {BngIdentity} */ first) =>
    link({ view: "bng", id: (countByName.get(first.name) !== 1 && addressOf(first)) || labelOf(first) }, labelOf(first) || "unnamed");
  const hasRadius = !bngs.every(isOnApi);
  /** @type {[string, (bng: Bng) => import("./ui.js").Content, string?][]} */
  const radiusColumns = [
    ["Sessions", (bng) => !isOnApi(bng) && whole(bng.sessions), "number"],
    ["Interval", (bng) => !isOnApi(bng) && interval(bng.observed_interval_seconds), "number"],
    ["NAS address", (bng) => addressOf(bng.identities[0])],
    ["Source", (bng) => !isOnApi(bng) && bng.identities[0].source],
  ];
  return [
    staleness(asOf),
    isSuspended && hasRadius && el("p", { class: "warn" }, "A node is down or drops accounting packets, so silence ends no session until a lease time after its recovery or removal."),
    table(bngs, [
      ["BNG", (bng) => nameLink(bng.identities[0])],
      ["State", stateChip],
      ["Kind", kindOf],
      [hasRadius ? "Last packet" : "Last call", lastReport],
      ["Leases", (bng) => whole(bng.leases), "number"],
      ["Conflicts", (bng) => bng.conflicts > 0 && whole(bng.conflicts), "number"],
      ...(hasRadius ? radiusColumns : []),
    ], "No BNG has a session."),
    total > bngs.length && note(`These are the first ${whole(bngs.length)} of ${plural(total, "BNG")}, silent ones first.`),
    total > 0 && note([hasRadius && "Sessions are an estimate. ", "Conflicts counts how often two sessions claimed one address, including past cases."]),
    syncSection(bngs),
  ];
}

/**
 * Shows the BNGs that synchronize, with what became of the sessions in their last complete tables.
 *
 * @param {Bng[]} bngs
 */
export function syncSection(bngs) {
  const synchronizing = bngs.filter((bng) => bng.sync.last_call_ms > 0);
  return synchronizing.length > 0 && el("section", {}, el("h3", {}, "Synchronization"), table(synchronizing, [
    ["BNG", (bng) => labelOf(bng.identities[0])],
    ["Last call", ({ sync }) => time(sync.last_call_ms)],
    ["Kept without a lease", (bng) => whole(bng.kept), "number"],
    ["Last table", ({ sync }) => (sync.last_table_ms > 0 ? time(sync.last_table_ms) : "never")],
    ["Agreed", ({ sync }) => whole(sync.agreed), "number"],
    ["Added", ({ sync }) => whole(sync.added), "number"],
    ["In conflict", ({ sync }) => whole(sync.conflicts), "number"],
    ["Unplaced", ({ sync }) => whole(sync.unplaced), "number"],
    ["Removed", ({ sync }) => whole(sync.removed), "number"],
  ]));
}

/** @param {Bng} bng */
export const isOnApi = (bng) => bng.identities[0].source === "API";

/** @param {Bng} bng */
export function kindOf(bng) {
  if (isOnApi(bng)) {
    return bng.synchronizes ? "API, synchronizes" : "API, does not synchronize";
  }
  return bng.synchronizes ? "RADIUS, and synchronizes over the API" : bng.tables ? "RADIUS, sends session tables" : "RADIUS";
}

/** @param {BngIdentity} identity */
export const addressOf = (identity) => identity.ipv4 || identity.ipv6;

/** @param {BngIdentity} identity */
export const labelOf = (identity) => identity.name || addressOf(identity) || identity.source;

/** @param {number} seconds 0 if unknown */
export const interval = (seconds) => seconds > 0 && span(seconds);

/** @param {Reporting} figures */
export const lastReport = (figures) => (figures.last_report_ms > 0 ? time(figures.last_report_ms) : "never");

/** @param {Bng} bng */
export function stateChip(bng) {
  if (bng.state !== "REPORTING") {
    return chip(bng.state.toLowerCase().replaceAll("_", " "), "warn");
  }
  if (bng.sync.duplicate_id || bng.duplicate_id_pools.length > 0) {
    return chip("duplicate id", "warn");
  }
  if (bng.sync.unplaced_served > 0 || bng.pools_without_calls.length > 0) {
    return chip("unprotected sessions", "warn");
  }
  if (bng.sync.overdue_since_ms > 0 || bng.tables === "OVERDUE") {
    return chip("table overdue", "warn");
  }
  if (bng.tables === "FAILING") {
    return chip("tables fail", "warn");
  }
  if (bng.paths.some((path) => path.silent)) {
    return chip("silent path", "warn");
  }
  return bng.interval_too_long ? chip("accounting late", "warn") : chip("reporting", "good");
}
