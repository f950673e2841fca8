// Answers "who had this address at that time?". The node parses the address, the time and the zone, so this view and
// `nexus whohad` agree.

import { contains, owned, parse } from "./address.js";
import { el } from "./dom.js";
import { downloadButton } from "./download.js";
import { clock, span } from "./format.js";
import { failure, section } from "./section.js";
import { get, Refused } from "./source.js";
import { staleness } from "./staleness.js";
import { addressOf, historyWarnings, timeline, zonedTime } from "./timeline.js";
import { bngLink, command, facts, findLink, heading, link, note, operand, poolLink, viewForm } from "./ui.js";

/** @typedef {import("./timeline.js").Tenure} Tenure */

/**
 * The response of GET /api/v1/history/{ip}.
 *
 * @typedef {object} History
 * @property {string} ip
 * @property {string} [zone]
 * @property {string} [at]
 * @property {boolean} [future] `at` has not come yet
 * @property {string[]} [time_warnings]
 * @property {{message: string}[]} [warnings]
 * @property {Tenure[]} tenures
 * @property {{reserved_for: string, reserved_from?: string, reserved_to?: string}[]} reservations
 * @property {boolean} truncated
 * @property {string} [known_from]
 * @property {import("./staleness.js").AsOf} as_of
 */

/** @typedef {{view: string, ip: string, at: string, zone: string, space: string}} Question the parameters of the view */

/** The timeline reaches this far to both sides of the time. */
const AROUND_MILLIS = 7 * 86_400_000;
const BROWSER_ZONE = Intl.DateTimeFormat().resolvedOptions().timeZone;

/** @param {import("./views.js").ViewContext} context */
export function historyView(context) {
  const [ip, at, zone, space] = ["ip", "at", "zone", "space"].map((name) => context.params.get(name)?.trim() ?? "");
  const question = { view: "history", ip, at, zone, space };
  // The view does not refresh, because each query of the history is a line in the audit log.
  return el("div", { id: "history", "data-paused": ip ? `history as of ${clock(new Date())}` : null },
    heading("Who had this address?"),
    form(question),
    ip ? section("", () => answer(question, context).catch((problem) => refusal(problem, question)))
      : note("Paste the address and the time from the report. The time may be in the form of RFC 3339, a mail header, a web log or "
        + "syslog, or in Unix seconds or milliseconds. Without a time, the view lists all holders."));
}

/**
 * The zone has no default, because a wrong zone names the wrong subscriber.
 *
 * @param {Question} question
 */
function form({ ip, at, zone, space }) {
  const field = (/** @type {string} */ label, /** @type {object} */ attributes) => el("label", {}, label,
    el("input", { maxlength: 128, autocomplete: "off", autocapitalize: "off", spellcheck: "false", ...attributes }));
  const zones = new Set(["UTC", BROWSER_ZONE, ...Intl.supportedValuesOf("timeZone")]);
  return viewForm({ view: "history" }, "Look up", [
    field("Address", { name: "ip", value: ip, size: 28, required: true, placeholder: "203.0.113.7:51234" }),
    field("Time", { name: "at", value: at, size: 34, placeholder: "Sun, 01 Mar 2026 14:05:00 +0100" }),
    field("Time zone, if the time has none", { name: "zone", value: zone, size: 22, list: "zones", placeholder: "Region, UTC or offset" }),
    field("Address space", { name: "space", value: space, size: 10, placeholder: "default" }),
    el("datalist", { id: "zones" }, [...zones].map((value) => el("option", { value }))),
  ]);
}

/**
 * Shows the node's refusal of a time, with a link for each possible reading.
 *
 * @param {unknown} problem
 * @param {Question} question
 */
function refusal(problem, question) {
  if (!(problem instanceof Refused && problem.status === 400)) {
    return failure(problem);
  }
  const readings = /It can mean ([\dTZ:.+\- or]+)\.$/.exec(problem.message)?.[1].split(" or ") ?? [];
  const zones = problem.message.includes("has no time zone.") ? [...new Set(["UTC", BROWSER_ZONE])] : [];
  return [
    el("p", { class: "bad", role: "alert" }, problem.message.replace(/^\w+: /, "")),
    el("ul", {},
      readings.map((at) => el("li", {}, link({ ...question, at }, `Read it as ${at}`))),
      zones.map((zone) => el("li", {}, link({ ...question, zone }, `Read it in ${zone}`)))),
  ];
}

/** @param {Record<string, string | undefined>} parameters empty ones are left out */
function query(parameters) {
  return new URLSearchParams(Object.entries(parameters).flatMap(([name, value]) => (value ? [[name, value]] : [])));
}

/**
 * @param {Question} question
 * @param {import("./views.js").ViewContext} context
 */
async function answer(question, context) {
  const { ip, at, zone, space } = question;
  /** @type {History} */
  const found = await get(`api/v1/history/${encodeURIComponent(ip)}?${query({ at, zone, space })}`);
  const elsewhere = found.tenures.length === 0 && await outsidePools(found.ip, question, context).catch(() => null);
  if (!found.at) {
    return [elsewhere, staleness(found.as_of), holders(found, found, question, {})];
  }
  const instant = Date.parse(found.at);
  const range = {
    from: new Date(Math.max(0, instant - AROUND_MILLIS)).toISOString(),
    to: instant + AROUND_MILLIS < Date.now() ? new Date(instant + AROUND_MILLIS).toISOString() : undefined,
  };
  /** @type {History | null} */
  const around = await get(`api/v1/history/${encodeURIComponent(found.ip)}?${query({ ...range, space })}`).catch(() => null);
  return [
    verdict(found, instant),
    historyWarnings(found),
    elsewhere,
    (found.time_warnings ?? []).map((text) => el("p", { class: "warn" }, text)),
    staleness(found.as_of),
    found.tenures.map((tenure) => details(tenure, found.zone)),
    el("p", {}, whohad(found.ip, { at: found.at, space })),
    around ? holders(around, found, question, range) : note("The holders before and after this time could not be read."),
  ];
}

/**
 * @param {History} found
 * @param {number} instant
 */
function verdict({ ip, zone, future, tenures, reservations, warnings, known_from: knownFrom }, instant) {
  const subscribers = [...new Set(tenures.map((tenure) => tenure.subscriber_id))];
  const named = subscribers.map((id, i) => [i > 0 && " and ", findLink(id)]);
  const when = [zonedTime(instant, "UTC"), zone && zone !== "UTC" && [", which is ", zonedTime(instant, zone), zone.includes("/") && ` in ${zone}`]];
  if (future) {
    return [
      el("h3", { class: "verdict" }, "This time has not come yet"),
      el("p", {}, "Nexus has read it as ", when, ". Check the date and the time zone.", subscribers.length > 0 && [` The present holder of ${ip} is `, named, "."]),
    ];
  }
  const verb = warnings?.length ? "may have had" : "had";
  const isExpired = knownFrom !== undefined && instant < Date.parse(knownFrom);
  return [
    el("h3", { class: "verdict" }, subscribers.length > 0 ? [named, ` ${verb} ${ip}`]
      : isExpired ? `The holder of ${ip} is no longer known` : `Nexus has no record of a holder of ${ip}`),
    el("p", {}, "at ", when, "."),
    isExpired && subscribers.length === 0 && el("p", { class: "warn" },
      "The time is outside the retention: the history begins at ", zonedTime(knownFrom, zone), "."),
    subscribers.length > 1 && el("p", { class: "warn" }, "The records of several holders cover this time. Check the accounting of the BNGs."),
    reservations.map((each) => note(["The address was reserved for ", each.reserved_for, ". A reservation does not mean that it was in use."])),
  ];
}

/**
 * Returns a note if no pool of the address space contains the address, with links to the spaces that do.
 *
 * @param {string} ip
 * @param {Question} question
 * @param {import("./views.js").ViewContext} context
 */
async function outsidePools(ip, question, { identity, model, reloadPools }) {
  await reloadPools();
  const address = parse(ip);
  const spaces = new Set(/** @type {{space: string}[]} */ (model().pools).filter((pool) => contains(owned(pool), address)).map((pool) => pool.space));
  const space = question.space || "default";
  return !spaces.has(space) && el("p", {},
    `No current pool ${identity.scope ? "within this credential's scope " : ""}in the address space ${space} contains this address. `,
    [...spaces].slice(0, 20).map((other) => [link({ ...question, space: other }, `Look in ${other}`), ". "]));
}

/**
 * @param {Tenure} tenure
 * @param {string} [zone]
 */
function details(tenure, zone) {
  return facts([
    ["From", zonedTime(tenure.from, zone)],
    ["To", tenure.to ? zonedTime(tenure.to, zone) : "still allocated"],
    ["Allocation", addressOf(tenure)],
    ["Evidence", tenure.reported && "Accounting alone; the session had no lease"],
    ["Pool", poolLink(tenure.pool_id)],
    ["BNG", tenure.gateway_id && bngLink(tenure.gateway_id)],
    ["Circuit", tenure.circuit_id],
    ["MAC address", tenure.mac],
    ["DUID", tenure.duid],
  ]);
}

/**
 * @param {History} listed the holders to list
 * @param {History} found the response to the question
 * @param {Question} question
 * @param {{from?: string, to?: string}} range the range of `listed`
 */
function holders(listed, { ip, zone, at }, question, range) {
  const { space } = question;
  return el("section", {},
    el("h3", {}, at ? `Holders within ${span(AROUND_MILLIS / 1000)} of this time` : `Holders of ${ip}`),
    historyWarnings(listed),
    timeline(listed.tenures, { zone, at, ...range }),
    listed.truncated && el("p", { class: "warn" }, "The node returns only the first 10,000 entries. Query a shorter period with --from and --to."),
    note([listed.known_from && ["The history is retained from ", zonedTime(listed.known_from, zone), ". "],
      at && link({ ...question, at: "" }, "Show all holders")]),
    listed.tenures.length > 0 && el("p", {},
      downloadButton("Download CSV", `api/v1/history/${encodeURIComponent(ip)}?${query({ ...range, space, format: "csv" })}`,
        `history-${ip.replace(/[:/]/g, "_")}.csv`),
      " ", whohad(ip, { ...range, space }, "--csv")));
}

/**
 * @param {string} ip
 * @param {Record<string, string | undefined>} options
 * @param {...string} flags
 */
function whohad(ip, options, ...flags) {
  return command(["nexus", "whohad", ...[...query(options)].map(([name, value]) => `--${name}=${value}`), ...flags, ...operand(ip)]);
}
