// The events view and its overview panel, which show what the nodes have recorded.

import { el } from "./dom.js";
import { names, whole } from "./format.js";
import { missingNodes, refusalsSection } from "./refusals.js";
import { section } from "./section.js";
import { get } from "./source.js";
import { bngLink, chip, command, findLink, heading, link, note, poolLink, prose, table, time, viewForm } from "./ui.js";

const REFRESH_SECONDS = 15;
const PANEL_ROWS = 5;
const VIEW_ROWS = 500;
const REFUSAL_ROWS = 100;
const DEFAULT_PERIOD = "24h";

/**
 * @typedef {object} ClusterEvent
 * @property {number} at_ms
 * @property {string} kind
 * @property {string} message
 * @property {string} pool_id
 * @property {string} bng
 * @property {string} address
 * @property {string[]} seen_by
 */

/** @type {Map<string, [label: string, level: "" | "good" | "warn" | "bad"]>} */
const KINDS = new Map([
  ["LEADER_CHANGED", ["New leader", ""]],
  ["NODE_DOWN", ["Node down", "bad"]],
  ["NODE_UP", ["Node up", "good"]],
  ["NODE_STARTED", ["Started", ""]],
  ["NODE_STOPPED", ["Stopped", ""]],
  ["NODE_JOINED", ["Joined", ""]],
  ["NODE_REMOVED", ["Removed", ""]],
  ["WARNING_RAISED", ["Warning", "bad"]],
  ["WARNING_CLEARED", ["Cleared", "good"]],
  ["THRESHOLD_EXCEEDED", ["Threshold", "warn"]],
  ["THRESHOLD_CLEARED", ["Threshold", "good"]],
  ["ADDRESS_CONFLICT", ["Conflict", "bad"]],
  ["BNG_SILENT", ["BNG silent", "warn"]],
  ["BNG_REPORTING", ["BNG back", "good"]],
  ["BNG_RESTARTED", ["BNG restart", "warn"]],
  ["BNG_TABLE_SHRANK", ["BNG table shrank", "warn"]],
  ["STATIC_ADDRESS_MOVED", ["Static address moved", "warn"]],
]);

/** The choices of the filter. Each selects the kinds whose names start with its value. */
const TOPICS = new Map([
  ["", "Everything"],
  ["node", "Nodes"],
  ["leader", "Leader changes"],
  ["warning", "Disks and other warnings"],
  ["threshold", "Pool thresholds"],
  ["address", "Address conflicts"],
  ["bng", "Silent BNGs"],
  ["refusals", "Refused logins"],
]);

const PERIODS = new Map([["1h", "Last hour"], ["12h", "Last 12 hours"], ["24h", "Last 24 hours"], ["7d", "Last 7 days"], ["30d", "Last 30 days"]]);

/** @param {import("./views.js").ViewContext} context */
export function eventsView(context) {
  const topic = context.params.get("kind") ?? "";
  const since = context.params.get("since") || DEFAULT_PERIOD;
  const kind = topic && ([...KINDS.keys()].filter((name) => name.startsWith(topic.toUpperCase())).join(",") || topic);
  const events = async () => {
    const query = new URLSearchParams({ ...(kind && { kind }), since, limit: String(VIEW_ROWS) });
    const answer = await get(`api/v1/events?${query}`);
    return [
      missingNodes(answer.missing_nodes),
      table(/** @type {ClusterEvent[]} */ (answer.events), [
        ["Time", (event) => time(event.at_ms)],
        ["Kind", kindChip],
        ["Event", describe, "wide"],
        ["Seen by", (event) => names(event.seen_by), "aside"],
      ], "The nodes recorded no such event in this period."),
      answer.truncated && note(`Only the latest ${whole(VIEW_ROWS)} are shown. Choose a kind to see older ones.`),
      el("p", {}, command(["nexus", "events", `--since=${since}`, ...(kind ? [`--kind=${kind.toLowerCase()}`] : [])])),
    ];
  };
  return el("div", { class: "journal" },
    heading("Events"),
    viewForm({ view: "events" }, "Show", [choice("Kind", "kind", TOPICS, topic), choice("Period", "since", PERIODS, since)]),
    topic !== "refusals" && section(null, events, REFRESH_SECONDS),
    (topic === "" || topic === "refusals") && refusalsSection({ since, limit: String(REFUSAL_ROWS) }, context));
}

/**
 * Returns the overview's panel, or null if the credential may not read events.
 *
 * @param {import("./views.js").ViewContext} context
 */
export function eventsPanel(context) {
  return context.identity.permissions.includes("read") ? section("Recent events", async () => {
    const answer = await get(`api/v1/events?since=${DEFAULT_PERIOD}&limit=${PANEL_ROWS}`);
    const events = /** @type {ClusterEvent[]} */ (answer.events);
    return [
      events.length === 0 ? note("Nothing happened in the last 24 hours.")
        : el("ul", { class: "recent" }, events.map((event) => el("li", {}, time(event.at_ms), el("span", { class: KINDS.get(event.kind)?.[1] }, prose(event.message))))),
      missingNodes(answer.missing_nodes),
      el("p", {}, link({ view: "events" }, "All events and refused logins")),
    ];
  }, REFRESH_SECONDS) : null;
}

/** @param {ClusterEvent} event whose kind may come from a newer node */
function kindChip(event) {
  const [label, level] = KINDS.get(event.kind) ?? [event.kind, ""];
  return chip(label, level);
}

/**
 * Returns the message, in which the address, pool or BNG is a link.
 *
 * @param {ClusterEvent} event
 */
function describe(event) {
  const [name, toLink] = event.address ? [event.address, findLink] : event.pool_id ? [event.pool_id, poolLink] : [event.bng, bngLink];
  const start = name ? event.message.indexOf(` ${name} `) + 1 : 0;
  return start === 0 ? prose(event.message) : [prose(event.message.slice(0, start)), toLink(name), prose(event.message.slice(start + name.length))];
}

/**
 * @param {string} label
 * @param {string} name
 * @param {Map<string, string>} options the texts by value
 * @param {string} current which the URL may set to a value that is not offered
 */
function choice(label, name, options, current) {
  const all = options.has(current) ? [...options] : [...options, [current, current]];
  return el("label", {}, label, el("select", { name }, all.map(([value, text]) => el("option", { value, selected: value === current }, text))));
}
