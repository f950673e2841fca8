// Shows the holders of an address as a table with a bar for each period, in a chosen time zone.

import { el } from "./dom.js";
import { span, whole } from "./format.js";
import { bngLink, findLink, note, table } from "./ui.js";

/**
 * A period during which one subscriber had an address.
 *
 * @typedef {object} Tenure
 * @property {string} ip
 * @property {number} prefix
 * @property {string} pool_id
 * @property {string} subscriber_id
 * @property {string} [mac]
 * @property {string} [duid]
 * @property {string} [gateway_id]
 * @property {string} [circuit_id]
 * @property {string} from
 * @property {string} [to]
 * @property {string} [reason]
 * @property {boolean} [reported] only accounting shows this use
 */

const ROWS_MAX = 100;
const WARNINGS_MAX = 5;

/** @type {Map<string, Intl.DateTimeFormat>} */
const formats = new Map();

/**
 * Returns a zone's offset at an instant, such as "+01:00". It is empty for UTC, and for a region that the browser lacks.
 *
 * @param {Date} date
 * @param {string} zone
 */
function offsetAt(date, zone) {
  if (/^[-+]/.test(zone)) {
    return zone;
  }
  try {
    const format = formats.get(zone) ?? new Intl.DateTimeFormat("en-US", { timeZone: zone, timeZoneName: "longOffset" });
    formats.set(zone, format);
    return /GMT(?!\+00:00)([-+][\d:]+)/.exec(format.format(date))?.[1] ?? "";
  } catch {
    return "";
  }
}

/**
 * Returns a time with its offset, such as "2026-03-01 14:05:00.250 +01:00". The time field accepts this form. It has the milliseconds,
 * because a query for the whole second at which a period begins would miss that period.
 *
 * @param {string | number} when
 * @param {string} [zone] a region, "UTC" or an offset
 */
export function zonedTime(when, zone = "UTC") {
  const date = new Date(when);
  const offset = offsetAt(date, zone);
  const [hours = 0, minutes = 0, seconds = 0] = offset.slice(1).split(":").map(Number);
  const shift = (offset.startsWith("-") ? -1000 : 1000) * (hours * 3600 + minutes * 60 + seconds);
  const local = new Date(date.getTime() + shift).toISOString().replace("T", " ").replace(/(\.000)?Z$/, "");
  return el("time", { datetime: date.toISOString(), title: date.toISOString() }, `${local} ${offset || "UTC"}`);
}

/**
 * Shows the periods for which the history may be wrong.
 *
 * @param {{warnings?: {message: string}[]}} history
 */
export function historyWarnings({ warnings = [] }) {
  return [
    warnings.slice(0, WARNINGS_MAX).map(({ message }) => el("p", { class: "warn" }, message)),
    warnings.length > WARNINGS_MAX && note(`These are ${WARNINGS_MAX} of ${whole(warnings.length)} warnings; the CSV file has all.`),
  ];
}

/** @param {Tenure} tenure */
export function addressOf({ ip, prefix }) {
  return prefix === (ip.includes(":") ? 128 : 32) ? ip : `${ip}/${prefix}`;
}

/**
 * @param {Tenure[]} tenures in chronological order
 * @param {{zone?: string, at?: string, from?: string, to?: string}} options `at` is marked; `from` and `to` limit the bars
 */
export function timeline(tenures, { zone, at, from, to }) {
  if (tenures.length === 0) {
    return note("The retained history has no holders.");
  }
  const now = Date.now();
  const instant = Date.parse(at ?? "");
  const start = (/** @type {Tenure} */ tenure) => Date.parse(tenure.from);
  const end = (/** @type {Tenure} */ tenure) => (tenure.to ? Date.parse(tenure.to) : Math.max(now, start(tenure)));
  const later = tenures.findIndex((tenure) => start(tenure) > instant);
  const last = later < 0 ? tenures.length : Math.max(ROWS_MAX, later + ROWS_MAX / 2);
  const rows = tenures.slice(0, last).slice(-ROWS_MAX);
  const marks = at ? [instant] : [];
  const left = Math.max(Math.min(start(rows[0]), ...marks), from ? Date.parse(from) : 0);
  // Around a marked time, the current holder gets at most half of the width, so that short earlier periods stay visible.
  const lastChange = Math.max(...rows.map((tenure) => Date.parse(tenure.to || tenure.from)), ...marks);
  const limit = at && lastChange > left ? lastChange + (lastChange - left) : Infinity;
  const right = Math.min(Math.max(...rows.map(end), ...marks), to ? Date.parse(to) : Infinity, limit);
  const position = (/** @type {number} */ millis) => Math.min(Math.max((millis - left) / Math.max(1, right - left), 0), 1) * 100;

  /** @param {Tenure} tenure */
  function bar(tenure) {
    const covers = start(tenure) <= instant && (!tenure.to || instant < end(tenure));
    const period = el("i", { class: at && !covers ? "resting" : "" });
    period.style.marginLeft = `${position(start(tenure))}%`;
    period.style.width = `${position(end(tenure)) - position(start(tenure))}%`;
    const line = el("s");
    line.style.left = `${position(instant)}%`;
    return el("span", { class: "bar", role: "img", "aria-label": covers ? "Covers the time" : "Period" }, period, at && line);
  }

  return [
    note(["The bars run from ", zonedTime(left, zone), " to ", zonedTime(right, zone), ". ", at && "The line marks the time. ",
      rows.length < tenures.length && `The table shows the ${at ? "nearest" : "latest"} ${ROWS_MAX} of ${whole(tenures.length)} entries; the CSV file has all.`]),
    table(rows, [
      ["Subscriber", (tenure) => [findLink(tenure.subscriber_id), tenure.reported && " (no lease)"]],
      ["Timeline", bar, "period"],
      ["From", (tenure) => zonedTime(tenure.from, zone)],
      ["To", (tenure) => (tenure.to ? zonedTime(tenure.to, zone) : "still allocated")],
      ["Duration", (tenure) => span((end(tenure) - start(tenure)) / 1000), "number"],
      ["BNG", (tenure) => tenure.gateway_id && bngLink(tenure.gateway_id)],
      ["Circuit", (tenure) => tenure.circuit_id],
      ["End reason", (tenure) => tenure.reason?.replaceAll("_", " ")],
    ]),
  ];
}
