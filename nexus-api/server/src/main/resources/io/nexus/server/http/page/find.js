// The search view: lists what a text matches, and opens the subscriber or the address if the text names one.

import { el } from "./dom.js";
import { addressResult } from "./holders.js";
import { section, UNCHANGED } from "./section.js";
import { subscriberResult } from "./subscriber.js";
import { names, plural } from "./format.js";
import { refusalsSection } from "./refusals.js";
import { get } from "./source.js";
import { staleness } from "./staleness.js";
import { bngLink, chip, findLink, heading, link, note, table } from "./ui.js";

const SPACES_MAX = 8;
const POOLS_NAMED = 8;
const REFRESH_SECONDS = 5;

/** @type {Record<string, string>} */
const KINDS = { SUBSCRIBER: "Subscriber", ADDRESS: "Address", BNG: "BNG", POOL: "Pool", GROUP: "Pool group", ISP: "ISP" };
/** @type {Record<string, string>} */
const FIELDS = { subscriber_id: "user name", mac: "MAC address", duid: "DUID", gateway_id: "BNG" };

/**
 * A SearchMatch of the API.
 *
 * @typedef {object} Match
 * @property {string} kind
 * @property {string} id
 * @property {string} field
 * @property {boolean} exact
 * @property {string} source
 * @property {string} name
 * @property {string} space
 * @property {import("./unitcard.js").Lease[]} leases
 */

/** @typedef {{matches: Match[], queried_address: string, truncated: boolean, note: string, as_of: import("./staleness.js").AsOf}} SearchResponse */

/** @param {import("./views.js").ViewContext} context */
export function searchView(context) {
  const text = context.params.get("find") ?? "";
  let shown = "";
  return el("div", { id: "found" }, heading("Search", text), section("", async (mayKeep) => {
    /** @type {SearchResponse} */
    const answer = await get(`api/v1/search?q=${encodeURIComponent(text)}`);
    // The details include the address history, each query of which is a line in the audit log, so they are read only after a change.
    const found = JSON.stringify([answer.matches, answer.note, Boolean(staleness(answer.as_of))]);
    if (mayKeep && found === shown) {
      return UNCHANGED;
    }
    shown = found;
    return results(text, answer, context);
  }, REFRESH_SECONDS));
}

/**
 * @param {string} text
 * @param {SearchResponse} answer
 * @param {import("./views.js").ViewContext} context
 */
async function results(text, answer, context) {
  const { matches, queried_address: address } = answer;
  const byAddress = (/** @type {string} */ kind) => matches.filter((match) => match.kind === kind && match.field === "address");
  const addresses = byAddress("ADDRESS").slice(0, SPACES_MAX);
  const pools = byAddress("POOL");
  const isUnowned = address !== "" && addresses.length + pools.length === 0;
  const subscriber = namedSubscriber(text, matches);
  const others = matches.filter((match) => match !== subscriber && !addresses.includes(match));
  return [
    matches.length === 0 && !isUnowned && el("p", {}, answer.note),
    answer.truncated && matches.length > 0 && el("p", { class: "warn" }, answer.note),
    isUnowned && (context.identity.scope ? el("p", {}, "No pool in the scope of this credential contains this address.")
      : await addressResult(address, { space: "", leases: [] }, context)),
    await Promise.all(addresses.map(async (match) => [
      addresses.length > 1 && el("h3", {}, `Address space ${match.space}`),
      await addressResult(address, match, context),
    ])),
    pools.length > 0 && el("p", {}, `${plural(pools.length, "pool")} in this prefix: ${names(pools.map((pool) => pool.id), POOLS_NAMED)}. `,
      link({ view: "pools", filter: address }, "Show pools")),
    subscriber && [
      subscriber.id !== text && el("p", {}, findLink(subscriber.id), ` matches by ${reason(subscriber)}.`),
      await subscriberResult(subscriber, context),
    ],
    others.length > 0 && [el("h3", {}, others.length < matches.length ? "Other matches" : "Matches"), matchTable(others)],
    // A subscriber whose logins have all been refused has nothing that the search could find.
    !address && !subscriber && !matches.some((match) => match.exact) && refusalsSection({ subscriber: text }, context),
    staleness(answer.as_of),
  ];
}

/**
 * Returns the subscriber with exactly this id, or the only exact match, or the only match, if that is a subscriber.
 *
 * @param {string} text
 * @param {Match[]} matches
 */
function namedSubscriber(text, matches) {
  const exact = matches.filter((match) => match.exact);
  const best = exact.length > 0 ? exact : matches;
  return best.find((match) => match.kind === "SUBSCRIBER" && (match.id === text || best.length === 1));
}

/** @param {Match[]} matches */
function matchTable(matches) {
  const lines = (/** @type {import("./ui.js").Content[]} */ items) => items.length > 0 && items.map((item) => el("div", {}, item));
  const distinct = (/** @type {Match} */ match, /** @type {"gateway_id" | "circuit_id"} */ field) =>
    [...new Set(match.leases.filter((lease) => !isInConflict(match, lease)).map((lease) => lease[field]))].filter(Boolean);
  /** @type {[string, (match: Match) => import("./ui.js").Content][]} */
  const columns = [
    ["Match", (match) => [matchLink(match), match.name && ` (${match.name})`, note(`${KINDS[match.kind]}, by ${reason(match)}`)]],
    ["Addresses", (match) => lines(match.leases.map((lease) => [findLink(lease.address), isInConflict(match, lease) && [" ", chip("conflict", "bad")]]))],
    ["BNG", (match) => lines(distinct(match, "gateway_id").map(bngLink))],
    ["Circuit", (match) => lines(distinct(match, "circuit_id"))],
  ];
  return table(matches, matches.some((match) => match.leases.length > 0) ? columns : columns.slice(0, 1));
}

/**
 * Returns whether the lease belongs to another subscriber, whose address the matching one uses too.
 *
 * @param {Match} match
 * @param {import("./unitcard.js").Lease} lease
 */
const isInConflict = (match, lease) => match.kind === "SUBSCRIBER" && lease.subscriber_id !== match.id;

/** @param {Match} match */
function matchLink({ kind, id }) {
  return kind === "SUBSCRIBER" || kind === "ADDRESS" ? findLink(id) : link({ view: kind.toLowerCase(), id }, id);
}

/**
 * Returns a text such as "MAC address in a session record".
 *
 * @param {Match} match
 */
function reason({ field, exact, source }) {
  const where = source === "" || source === "allocation" ? "" : ` in a ${source}`;
  return `${exact ? "" : "part of the "}${FIELDS[field] ?? field.replace("_", " ")}${where}`;
}
