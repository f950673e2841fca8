// Shows one address or delegated prefix of a search result: its explanation, its line, its sessions and the remedies.

import { el } from "./dom.js";
import { get, Refused } from "./source.js";
import { endCommand } from "./states.js";
import { bngLink, chip, command, facts, findLink, link, operand, poolLink, prose, table, time } from "./ui.js";

/** @type {Record<string, string>} */
const SESSION_STATES = { CLAIM: "on the API", OPEN: "online", PENDING: "accepted, no accounting yet", CONFLICT: "conflict", UNLISTED: "not listed singly" };

/**
 * A SearchLease of the API.
 *
 * @typedef {object} Lease
 * @property {string} address
 * @property {string} pool_id
 * @property {string} space
 * @property {string} subscriber_id
 * @property {string} state
 * @property {string} mac
 * @property {string} duid
 * @property {number} iaid
 * @property {string} gateway_id
 * @property {string} circuit_id
 * @property {number} allocated_at_ms
 * @property {number} renewed_at_ms
 * @property {number} expires_at_ms
 * @property {boolean} bng_synchronizes
 * @property {{id: string, state: string, bng: string, last_seen_ms: number, subscriber_id: string}[]} sessions
 */

/**
 * The explanation of an address or a delegated prefix.
 *
 * @typedef {object} Unit
 * @property {string} ip
 * @property {number} prefix_length
 * @property {string} pool_id
 * @property {string} space
 * @property {string} state
 * @property {{state: string, cause: string, until_ms: number, command: string}} status
 * @property {string} why
 * @property {string} subscriber_id
 * @property {string} reserved_for
 */

/**
 * Resolves to the response, or to null if the node has no such thing.
 *
 * @param {string} path
 */
export function getIfExists(path) {
  return get(path).catch((problem) => (problem instanceof Refused && problem.status === 404 ? null : Promise.reject(problem)));
}

/**
 * Returns a card for each lease, and then for each explained unit without a lease.
 *
 * @param {Lease[]} leases
 * @param {Unit[]} units
 * @param {import("./views.js").ViewContext} context
 */
export function unitCards(leases, units, context) {
  const explains = (/** @type {Unit} */ unit, /** @type {Lease} */ lease) => unit.pool_id === lease.pool_id && addressOf(unit) === lease.address;
  return [
    leases.map((lease) => card(lease, units.find((unit) => explains(unit, lease))?.why ?? `allocated to ${lease.subscriber_id}`, context, leaseDetails(lease))),
    units.filter((unit) => !leases.some((lease) => explains(unit, lease))).map((unit) =>
      card({ ...unit, address: addressOf(unit) }, unit.why, context, unitDetails(unit))),
  ];
}

/** @param {Unit} unit */
function unitDetails({ status, reserved_for: claimant }) {
  return [
    claimant && el("p", {}, `Reserved for ${claimant}.`),
    status.state === "WITHHELD"
      && el("p", {}, `Withheld (${status.cause})`, status.until_ms > 0 && [" until ", time(status.until_ms)], ".", endCommand(status.command)),
  ];
}

/** @param {Unit} unit */
function addressOf({ ip, prefix_length: length }) {
  return length === (ip.includes(":") ? 128 : 32) ? ip : `${ip}/${length}`;
}

/**
 * @param {Pick<Lease, "address" | "pool_id" | "space" | "state" | "subscriber_id"> & Partial<Pick<Lease, "sessions"> & Pick<Unit, "status">>} unit
 * @param {string} why
 * @param {import("./views.js").ViewContext} context
 * @param {import("./ui.js").Content} details
 */
function card({ address, pool_id: pool, space, state, subscriber_id: subscriber, sessions, status }, why, { identity }, details) {
  const hasConflict = sessions?.some((session) => session.state === "CONFLICT");
  return el("article", { class: hasConflict ? "conflict" : state.toLowerCase() },
    el("h3", {}, findLink(address), chip(status?.state.toLowerCase() ?? "leased"), hasConflict && chip("conflict", "bad")),
    el("p", {}, sentence(why, subscriber), " Pool: ", poolLink(pool), ". ",
      identity.permissions.includes("history") && link({ view: "history", ip: address, space: space === "default" ? "" : space }, "Who had it before?")),
    details);
}

/** @param {Lease} lease */
function leaseDetails(lease) {
  return [
    facts([
      ["BNG", lease.gateway_id && bngLink(lease.gateway_id)],
      ["Circuit", lease.circuit_id && findLink(lease.circuit_id)],
      ["MAC address", lease.mac && findLink(lease.mac)],
      ["DUID", lease.duid],
      ["Allocated", time(lease.allocated_at_ms)],
      ["Renewed", lease.renewed_at_ms > lease.allocated_at_ms && time(lease.renewed_at_ms)],
      ["Expires", lease.expires_at_ms ? time(lease.expires_at_ms) : lease.bng_synchronizes ? "no deadline" : "never"],
    ]),
    lease.sessions.length > 0 && table(lease.sessions, [
      ["Session", (session) => session.id],
      ["State", (session) => chip(SESSION_STATES[session.state], session.state === "CONFLICT" ? "bad" : session.state === "OPEN" ? "good" : "")],
      ["Subscriber", (session) => session.state === "CONFLICT" && !session.subscriber_id ? "another one" : findLink(session.subscriber_id || lease.subscriber_id)],
      ["BNG", (session) => session.bng && bngLink(session.bng)],
      ["Last packet", (session) => session.last_seen_ms > 0 ? time(session.last_seen_ms) : ""],
    ]),
    remedies(lease),
  ];
}

/** @param {Lease} lease */
function remedies(lease) {
  const has = (/** @type {string} */ state) => lease.sessions.some((session) => session.state === state);
  const disconnect = ["nexus", "disconnect", lease.address, ...(lease.space === "default" ? [] : [`--space=${lease.space}`])];
  const holder = [lease.duid && `--duid=${lease.duid}`, lease.iaid ? `--iaid=${lease.iaid}` : ""].filter(Boolean);
  return [
    has("CONFLICT") && remedy("End the session that is in conflict", [...disconnect, "--in-conflict"]),
    has("OPEN") && remedy("Make the holder's line log in again", disconnect),
    lease.bng_synchronizes && remedy("End the holder's session at the BNG's next call", disconnect),
    has("CLAIM") && lease.expires_at_ms > 0 && remedy("End the holder's session at its next renewal", disconnect),
    // A release does not end a session, so the next holder would share the address with it.
    lease.sessions.every((session) => session.state === "CLAIM") && remedy("Free the address if no device uses it",
      ["nexus", "release", `--pool=${lease.pool_id}`, `--ip=${lease.address}`, ...holder, ...operand(lease.subscriber_id)]),
  ];
}

/**
 * @param {string} purpose
 * @param {string[]} words
 */
export function remedy(purpose, words) {
  return el("p", { class: "remedy" }, el("span", { class: "note" }, `${purpose}: `), command(words));
}

/**
 * Returns the node's explanation with local times, and with the subscriber as a link.
 *
 * @param {string} why
 * @param {string} subscriber
 */
function sentence(why, subscriber) {
  const text = `${why.charAt(0).toUpperCase()}${why.slice(1)}.`;
  // A short id may also occur inside a word, so it counts only where the node's sentences name a subscriber.
  const at = [...text.matchAll(/(?: to| by|[,:]) /g)].map((match) => match.index + match[0].length)
    .find((index) => subscriber && text.startsWith(subscriber, index));
  return at === undefined ? prose(text)
    : [prose(text.slice(0, at)), findLink(subscriber), prose(text.slice(at + subscriber.length))];
}
