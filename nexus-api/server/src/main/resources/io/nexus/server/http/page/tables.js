// Shows the regular session tables of RADIUS BNGs, and the promise about the reuse of addresses that a pool derives from them.

import { el } from "./dom.js";
import { span } from "./format.js";
import { bngLink, chip, note, prose, table, time } from "./ui.js";

/** @typedef {{name: string, period_seconds: number, last_table_ms: number, overdue: boolean}} Sender */
/** @typedef {Sender & {opted_in: boolean, last_failure_ms: number, last_failure: string}} BngTables */
/** @typedef {{promise: string, summary: string, obstacles: string[], bngs: (Sender & {uses_pool: boolean})[]}} Reuse */

/** @type {[string, (sender: Sender) => import("./ui.js").Content][]} */
const SCHEDULE_COLUMNS = [
  ["A table every", (sender) => span(sender.period_seconds)],
  ["Last good table", (sender) => [sender.last_table_ms > 0 ? time(sender.last_table_ms) : "none so far", sender.overdue && [" ", chip("overdue", "warn")]]],
];

/** @param {BngTables[]} senders the names under which one BNG sends tables */
export function bngTablesSection(senders) {
  return senders.length > 0 && el("section", { class: "tables" }, el("h3", {}, "Session tables"), table(senders, [
    ["Sent as", (sender) => sender.name],
    ["Opted in", (sender) => (sender.opted_in ? "yes" : "no, because no table has been accepted")],
    ...SCHEDULE_COLUMNS,
    ["Last failure", (sender) => sender.last_failure_ms > 0 && [time(sender.last_failure_ms), note(sender.last_failure)], "wide"],
  ]));
}

/** @param {Reuse} [reuse] missing for a pool without RADIUS sessions or opted-in BNGs */
export function reuseSection(reuse) {
  return reuse && el("section", { class: "reuse" }, el("h3", {}, "Reuse of addresses"),
    el("p", {}, prose(reuse.summary)),
    reuse.obstacles.map((obstacle) => note(prose(obstacle))),
    reuse.bngs.length > 0 && el("div", { class: "long" }, table(reuse.bngs, [
      ["Opted-in BNG", (bng) => (bng.name ? bngLink(bng.name) : "a BNG")],
      ...SCHEDULE_COLUMNS,
      ["Has used this pool", (bng) => (bng.uses_pool ? "yes" : "no")],
    ])));
}

/** @param {Reuse} [reuse] */
export function reuseNote(reuse) {
  return reuse && note(["Reuse: ", prose(reuse.summary), reuse.bngs.some((bng) => bng.uses_pool && bng.overdue) && [" ", chip("table overdue", "warn")]]);
}
