// Shows the state of an address in one address space, and its latest holders.

import { el } from "./dom.js";
import { failure } from "./section.js";
import { historyWarnings } from "./timeline.js";
import { getIfExists, unitCards } from "./unitcard.js";
import { bngLink, findLink, link, note, table, time } from "./ui.js";

const TENURES_SHOWN = 10;

/** @typedef {{from: string, to?: string, subscriber_id: string, gateway_id?: string, reason?: string}} Tenure */

/**
 * @param {string} ip an address or a prefix
 * @param {Pick<import("./find.js").Match, "space" | "leases">} match
 * @param {import("./views.js").ViewContext} context
 */
export async function addressResult(ip, { space, leases }, context) {
  if (!context.identity.permissions.includes("history")) {
    return [
      leases.length === 0 && el("p", {}, "This address is not allocated."),
      unitCards(leases, [], context),
      note(`The ${context.identity.role} role cannot read the history of an address. That needs the reader role.`),
    ];
  }
  const where = space ? `&space=${encodeURIComponent(space)}` : "";
  try {
    const [explained, past] = await Promise.all([
      getIfExists(`api/v1/explain?ip=${encodeURIComponent(ip)}${where}`),
      getIfExists(`api/v1/history/${encodeURIComponent(ip)}?${where.slice(1)}`),
    ]);
    const units = explained?.units ?? [];
    return [
      units.length + leases.length === 0 && el("p", {}, "No pool contains this address."),
      unitCards(leases, units, context),
      past && latestTenures(past.tenures, { view: "history", ip, space: space === "default" ? "" : space }),
      past && historyWarnings(past),
    ];
  } catch (problem) {
    return [unitCards(leases, [], context), failure(problem)];
  }
}

/**
 * @param {Tenure[]} tenures
 * @param {import("./navigation.js").Target} historyView
 */
function latestTenures(tenures, historyView) {
  const shown = [...tenures].sort((a, b) => Date.parse(b.from) - Date.parse(a.from)).slice(0, TENURES_SHOWN);
  return [
    el("h3", {}, "Allocation history"),
    table(shown, [
      ["From", (tenure) => time(tenure.from)],
      ["To", (tenure) => (tenure.to ? time(tenure.to) : "now")],
      ["Subscriber", (tenure) => findLink(tenure.subscriber_id)],
      ["BNG", (tenure) => tenure.gateway_id && bngLink(tenure.gateway_id)],
      ["End reason", (tenure) => tenure.reason?.toLowerCase().replaceAll("_", " ")],
    ], "The retained history has no allocations of this address."),
    shown.length < tenures.length && note([`These are the latest ${shown.length}. `, link(historyView, "Show all")]),
  ];
}
