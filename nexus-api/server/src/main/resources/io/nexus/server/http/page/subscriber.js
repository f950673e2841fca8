// Answers "why is this customer offline?" with one subscriber's records, lines, sessions and refused logins.

import { el } from "./dom.js";
import { failure } from "./section.js";
import { getIfExists, remedy, unitCards } from "./unitcard.js";
import { refusalsSection } from "./refusals.js";
import { bngLink, facts, findLink, link, note, operand, time } from "./ui.js";

/** The search lists at most this many leases of one user name. */
const LEASES_MAX = 32;

/**
 * @param {import("./find.js").Match} match
 * @param {import("./views.js").ViewContext} context
 */
export async function subscriberResult({ id, leases }, context) {
  const { permissions, scope } = context.identity;
  /** @type {unknown[]} */
  const problems = [];
  const read = (/** @type {string} */ path) => getIfExists(path).catch((problem) => void problems.push(problem));
  // A browser resolves "." and ".." in a path even when they are escaped, so these ids are read from the key space.
  const record = (/** @type {string} */ route, /** @type {string} */ key) => (id === "." || id === ".."
    ? read(`api/v1/keys?key=/nexus/subscribers/${id}/${key}`).then((answer) => answer?.value)
    : read(`api/v1/subscribers/${encodeURIComponent(id)}${route}`));
  const [explained, customer, session] = await Promise.all([
    permissions.includes("history") && leases.length < LEASES_MAX ? read(`api/v1/explain?subscriber_id=${encodeURIComponent(id)}`) : null,
    record("", "config"),
    scope ? null : record("/session", "session"),
  ]);
  /** @type {import("./unitcard.js").Unit[]} */
  const all = explained?.units ?? [];
  // If many lines share the user name, the other lines and the session record belong to other customers.
  const isShared = all.length > LEASES_MAX;
  const units = isShared ? all.filter((unit) => leases.some((lease) => lease.address.split("/")[0] === unit.ip)) : all;
  const hasOwnLease = leases.some((lease) => lease.subscriber_id === id);
  return [
    problems.slice(0, 1).map(failure),
    customer && facts([
      ["Customer", customer.name],
      ["Status", customer.status],
      ["Service plan", customer.service_plan],
      ["ISP", customer.isp_id && link({ view: "isp", id: customer.isp_id }, customer.isp_id)],
      ["Provisioned circuit", customer.circuit_id],
      ["Provisioned MAC address", customer.mac],
    ]),
    !hasOwnLease && el("p", {}, "This subscriber has no allocations."),
    leases.filter((lease) => lease.subscriber_id !== id).map((lease) => el("p", { class: "bad" },
      "A session of this subscriber is in conflict: it uses ", findLink(lease.address), ", which is allocated to ", findLink(lease.subscriber_id), ".")),
    isShared && note("Many lines share this user name. Only the matching ones are shown."),
    unitCards(leases, units, context),
    !hasOwnLease && remedy("Ask what a login would get now",
      ["nexus", "explain", `--pool=${units[0]?.pool_id ?? "POOL"}`, ...operand(id)]),
    session && !isShared && [el("h3", {}, "Session record"), facts([
      ["State", session.state],
      ["Session", session.session_id],
      ["BNG", session.bng_id && bngLink(session.bng_id)],
      ["Circuit", session.circuit_id],
      ["MAC address", session.mac],
      ["Address", session.ip && findLink(session.ip)],
      ["Started", recordTime(session.started_at)],
      ["Last packet", recordTime(session.last_seen_at)],
    ])],
    refusalsSection({ subscriber: id }, context),
  ];
}

/** @param {string | number | undefined} when RFC 3339 text or Unix seconds */
function recordTime(when) {
  const date = new Date(typeof when === "number" ? when * 1000 : when ?? NaN);
  return date.getTime() > 0 && time(date.getTime());
}
