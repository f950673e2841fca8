// Answers whether a pool or pool group will run out: the verdict, the figures behind it, and the chart of its history.

import { chart } from "./chart.js";
import { el } from "./dom.js";
import { percent, plural, rate, size, span } from "./format.js";
import { get } from "./source.js";
import { inOneLine, waits } from "./states.js";
import { facts, note, section, time } from "./ui.js";

const HOUR = 3600;
const DAY = 24 * HOUR;
const REFRESH_SECONDS = 60;
/** With fewer days of history, the node fits no trend. */
const TREND_DAYS_MIN = 7;
const PROJECTED_DAYS = 14;
const WARNING_DAYS = 30;
/** Below this utilization the chart leaves out the size, which would flatten the curve. */
const SIZE_SHOWN_FROM = 0.1;

/**
 * @typedef {object} Usage
 * @property {number} size
 * @property {number} allocated
 * @property {import("./states.js").Counts} addresses
 * @property {number} available
 * @property {{net_per_hour_1h?: number, net_per_hour_24h?: number, full_in_seconds: number}} forecast
 * @property {{days: number, per_day: number, peak: number, full_in_seconds: number}} trend
 * @property {{time: number, allocated: number, size: number, demo: boolean}[]} samples at least the current hour
 * @property {{staleness_ms: number}[]} as_of
 */

/**
 * @param {string} id a pool or pool group
 * @param {import("./views.js").ViewContext} context
 * @param {Promise<boolean> | boolean} isInGroup a full pool is then normal, and only its group can run out
 */
export function usageSection(id, context, isInGroup) {
  return section("Will it run out?", async () => {
    /** @type {Usage} */
    const usage = await get(`api/v1/pools/${encodeURIComponent(id)}/usage`);
    const { addresses, forecast, trend, samples } = usage;
    const [level, text] = verdict(usage);
    const fullIn = (/** @type {number} */ seconds) => (seconds < 0 ? "" : `, full in ${span(seconds)}`);
    return [
      await isInGroup ? el("p", { class: "verdict" }, `This pool alone: ${text[0].toLowerCase()}${text.slice(1)}`) : el("p", { class: `verdict ${level}` }, text),
      usage.as_of.some((replica) => replica.staleness_ms < 0 || replica.staleness_ms > REFRESH_SECONDS * 1000)
        && el("p", { class: "warn" }, "This node has not heard from a leader recently, so the figures may be out of date."),
      facts([
        ["Addresses", `${size(usage.size)}: ${inOneLine(addresses)}`],
        ["Used", percent(addresses.used).replace(" %", "\u00a0%")],
        ["Net rate, last hour and day", forecast.net_per_hour_1h === undefined ? "not known yet"
          : `${signed(forecast.net_per_hour_1h)} and ${signed(forecast.net_per_hour_24h ?? 0)} per hour${fullIn(forecast.full_in_seconds)}`],
        ["Trend of the daily peak", trend.days < TREND_DAYS_MIN ? `needs ${TREND_DAYS_MIN} days of history`
          : `${signed(trend.per_day)} per day over ${plural(trend.days, "day")}`],
      ]),
      waits(addresses, id),
      history(usage),
      note(["Each point is the peak of one hour, since ", time(samples[0].time * 1000), ". ",
        samples.some((sample) => sample.demo) && el("b", {}, "This history is demo data, which nexus demo generated.")]),
    ];
  }, { seconds: REFRESH_SECONDS, signal: context.signal });
}

/** @param {number} value */
const signed = (value) => `${value > 0 ? "+" : ""}${rate(value)}`;

/**
 * Prefers the trend to the recent rates, which also rise every morning, unless those leave less than a day.
 *
 * @param {Usage} usage
 * @returns {[level: string, text: string]}
 */
function verdict({ available, allocated, addresses, size: total, forecast, trend }) {
  const recent = forecast.full_in_seconds;
  if (available === 0) {
    return allocated >= total ? ["bad", "Full."] : ["warn", "Draining, so closed to new subscribers."];
  }
  if (addresses.used >= 1) {
    return ["bad", "Full, because only reserved or withheld addresses are left."];
  }
  if (recent >= 0 && (recent < DAY || trend.days < TREND_DAYS_MIN)) {
    return [recent < WARNING_DAYS * DAY ? "warn" : "", `Full in about ${span(recent)} at the recent rate.`];
  }
  if (trend.full_in_seconds === 0) {
    return ["warn", "The daily peak has reached the capacity."];
  }
  if (trend.full_in_seconds > 0) {
    return [trend.full_in_seconds < WARNING_DAYS * DAY ? "warn" : "", `Full in about ${span(trend.full_in_seconds)} if the daily peak keeps growing.`];
  }
  if (trend.days >= TREND_DAYS_MIN) {
    return ["", "Not within ten years at the present trend."];
  }
  return ["", forecast.net_per_hour_1h === undefined ? "There is room. It is too early for a forecast." : "No sustained growth."];
}

/** @param {Usage} usage */
function history({ samples, trend }) {
  const byHour = new Map(samples.map((sample) => [sample.time, sample]));
  const latest = samples[samples.length - 1];
  const hasTrend = trend.days >= TREND_DAYS_MIN;
  const first = Math.min(samples[0].time, latest.time - DAY);
  const last = latest.time + (hasTrend ? PROJECTED_DAYS * DAY : 0);
  const hours = Array.from({ length: (last - first) / HOUR + 1 }, (_, index) => first + index * HOUR);
  const peak = Math.max(...samples.map((sample) => sample.allocated));
  /** @type {import("./chart.js").Series[]} */
  const series = [{ label: "Allocated", values: hours.map((hour) => byHour.get(hour)?.allocated ?? null) }];
  if (peak >= latest.size * SIZE_SHOWN_FROM) {
    series.push({ label: "Size", color: "--ink", dashed: true, values: hours.map((hour) => (hour > latest.time ? latest : byHour.get(hour))?.size ?? null) });
  }
  if (hasTrend) {
    const projected = (/** @type {number} */ hour) =>
      Math.min(latest.size, Math.max(0, trend.peak + (trend.per_day * (hour - latest.time)) / DAY));
    series.push({ label: "Projected peak", color: "--link", dashed: true, values: hours.map((hour) => (hour < latest.time ? null : projected(hour))) });
  }
  return chart(hours, series, {
    label: `Allocations per hour: ${size(samples[0].allocated)} at first, ${size(peak)} at most, and ${size(latest.allocated)} now`,
    format: (value) => (Number.isInteger(value) || value > 10 ? size(value) : rate(value)),
  });
}
