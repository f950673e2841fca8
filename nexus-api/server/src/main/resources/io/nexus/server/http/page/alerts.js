// Shows the alerts of GET /api/v1/alerts, and the page's own findings about the cluster, with their remedies.

import { el, keep, mark } from "./dom.js";
import { names } from "./format.js";
import { section } from "./section.js";
import { get } from "./source.js";
import { commandLine, heading, link, note, prose } from "./ui.js";

/**
 * @typedef {object} Alert
 * @property {string} kind
 * @property {string} severity
 * @property {string} subject
 * @property {string} summary
 * @property {string} advice
 * @property {string[]} commands
 */

/** @typedef {{alerts: Alert[], totals: Record<string, number>, unreachable_nodes: string[]}} AlertList */

/**
 * An entry of the list of what needs action.
 *
 * @typedef {object} Finding
 * @property {string} level "bad", "warn" or "note"
 * @property {string} [title] a headline that precedes the text
 * @property {string} text
 * @property {{text: string, target: import("./navigation.js").Target}} [link]
 * @property {string[]} [commands]
 */

const REFRESH_SECONDS = 10;
/** Keeps one kind of alert from pushing the others off the first screen. */
const FIRST_SCREEN_PER_KIND = 2;

export const CLUSTER_LINK = { text: "Show cluster", target: { view: "cluster" } };

/**
 * Returns the link to the view that explains an alert.
 *
 * @param {Alert} alert
 * @returns {Finding["link"]}
 */
function linkOf({ kind, subject: id }) {
  if (kind === "POOL_WITHOUT_TABLES") {
    return { text: "Show details", target: { find: id } }; // the subject is a BNG, or a pool if the credential is limited
  }
  switch (kind.split("_")[0]) {
    case "ADDRESS": return { text: "Show address", target: { find: id } };
    case "POOL": return { text: "Show pool", target: { view: "pool", id } };
    case "GROUP": return { text: "Show group", target: { view: "group", id } };
    case "BNG": return { text: "Show BNG", target: { view: "bng", id } };
    case "SEGMENT":
    case "NODE":
    case "DISK":
    case "CERTIFICATE": return CLUSTER_LINK;
    default: return undefined;
  }
}

/**
 * Returns the findings for the alerts, worst first.
 *
 * @param {AlertList} list
 * @param {number} [perKind] the most alerts of one kind to include
 * @returns {Finding[]}
 */
export function alertFindings(list, perKind = FIRST_SCREEN_PER_KIND) {
  /** @type {Map<string, number>} */
  const counts = new Map();
  const shown = list.alerts.filter(({ kind }) => {
    const earlier = counts.get(kind) ?? 0;
    counts.set(kind, earlier + 1);
    return earlier < perKind;
  });
  /** @type {Finding[]} */
  const findings = shown.map((alert) => ({
    level: alert.severity === "CRITICAL" ? "bad" : "warn",
    title: alert.summary,
    text: alert.advice,
    link: linkOf(alert),
    commands: alert.commands,
  }));
  const isCut = shown.length < list.alerts.length;
  if (isCut || [...counts].some(([kind, listed]) => listed < list.totals[kind])) {
    const all = isCut ? { text: "Show all alerts", target: { view: "alerts" } } : undefined;
    findings.push({ level: "note", text: "The list leaves out further alerts of these kinds.", link: all });
  }
  if (list.unreachable_nodes.length > 0) {
    findings.push({ level: "note", text: `Address conflicts that only ${names(list.unreachable_nodes)} saw are missing from the list.` });
  }
  return findings;
}

/**
 * Brings a list up to date. An entry whose figures alone change keeps its element, and with it the keyboard focus.
 *
 * @param {HTMLElement} list
 * @param {Finding[]} findings
 */
export function drawFindings(list, findings) {
  const keyOf = (/** @type {Finding} */ finding) =>
    JSON.stringify([finding.commands ? "" : finding.text.replace(/\d+ (s|min|h)\b/g, ""), finding.link, finding.commands]);
  const make = (/** @type {Finding} */ finding) => el("li", {}, el("b"), el("span"),
    finding.link && link(finding.link.target, finding.link.text),
    finding.commands && el("div", { class: "remedies" }, finding.commands.map(commandLine)));
  /** @type {Map<string, number>} */
  const seen = new Map();
  const numbered = (/** @type {Finding} */ finding) => {
    const key = keyOf(finding);
    seen.set(key, (seen.get(key) ?? 0) + 1);
    return `${key} ${seen.get(key)}`;
  };
  keep(list, findings, numbered, make);
  findings.forEach((finding, i) => {
    const item = list.children[i];
    mark(item, "class", finding.level);
    write(item.children[0], finding.title ?? "");
    write(item.children[1], finding.text);
  });
  return list;
}

/**
 * Shows a sentence of the node, and leaves the element alone if it has that text already, so that a selection stays.
 *
 * @param {Element} place
 * @param {string} text
 */
export function write(place, text) {
  const next = el("span", {}, prose(text));
  if (place.textContent !== next.textContent) {
    place.replaceChildren(...next.childNodes);
  }
}

export function alertsView() {
  return [heading("Alerts"), section(null, async () => {
    const findings = alertFindings(await get("api/v1/alerts"), Infinity);
    return findings.length === 0 ? note("There are no alerts.") : drawFindings(el("ul", { class: "findings" }), findings);
  }, REFRESH_SECONDS)];
}
