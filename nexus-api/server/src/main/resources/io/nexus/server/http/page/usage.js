// Answers whether a pool or pool group will run out: the verdict, the figures behind it, and the chart of its history.

import { chart } from "./chart.js";
import { el } from "./dom.js";
import { percent, plural, rate, size } from "./format.js";
import { section } from "./section.js";
import { get } from "./source.js";
import { staleness } from "./staleness.js";
import { inOneLine, waits } from "./states.js";
import { facts, note, time } from "./ui.js";

const HOUR = 3600;
const DAY = 24 * HOUR;
/** Below this utilization the chart leaves out the size, which would flatten the curve. */
const SIZE_SHOWN_FROM = 0.1;
/** @type {Record<string, string>} */
const LEVELS = { CRITICAL: "bad", WARNING: "warn" };

/**
 * @typedef {object} Usage
 * @property {number} size
 * @property {import("./states.js").Counts} addresses
 * @property {{summary: string, severity: string}} outlook
 * @property {{net_per_hour_1h?: number, net_per_hour_24h?: number}} forecast
 * @property {{days: number, per_day: number}} trend per_day is 0 until the history is long enough for a trend
 * @property {{time: number, allocated: number, size: number, demo: boolean}[]} samples at least the current hour
 * @property {import("./staleness.js").AsOf} as_of
 */

/**
 * @param {string} id a pool or pool group
 * @param {Promise<boolean> | boolean} isInGroup a full pool is then normal, and only its group can run out
 */
export function usageSection(id, isInGroup) {
  return section("Will it run out?", async () => {
    /** @type {Usage} */
    const usage = await get(`api/v1/pools/${encodeURIComponent(id)}/usage`);
    const { addresses, forecast, trend, samples, outlook: { summary, severity } } = usage;
    return [
      await isInGroup ? el("p", { class: "verdict" }, `This pool alone: ${summary}.`)
        : el("p", { class: `verdict ${LEVELS[severity] ?? ""}` }, `${summary[0].toUpperCase()}${summary.slice(1)}.`),
      staleness(usage.as_of),
      facts([
        ["Addresses", `${size(usage.size)}: ${inOneLine(addresses)}`],
        ["Used", percent(addresses.used).replace(" %", "\u00a0%")],
        ["Net rate, last hour and day", forecast.net_per_hour_1h === undefined ? "not known yet"
          : `${signed(forecast.net_per_hour_1h)} and ${signed(forecast.net_per_hour_24h ?? 0)} per hour`],
        ["Trend of the daily peak", trend.per_day !== 0 && `${signed(trend.per_day)} per day over ${plural(trend.days, "day")}`],
      ]),
      waits(addresses, id),
      history(usage),
      note(["Each point is the peak of one hour, since ", time(samples[0].time * 1000), ". ",
        samples.some((sample) => sample.demo) && el("b", {}, "This history is demo data, which nexus demo generated.")]),
    ];
  });
}

/** @param {number} value */
const signed = (value) => `${value > 0 ? "+" : ""}${rate(value)}`;

/** @param {Usage} usage */
function history({ samples }) {
  const byHour = new Map(samples.map((sample) => [sample.time, sample]));
  const latest = samples[samples.length - 1];
  const first = Math.min(samples[0].time, latest.time - DAY);
  const hours = Array.from({ length: (latest.time - first) / HOUR + 1 }, (_, index) => first + index * HOUR);
  const peak = Math.max(...samples.map((sample) => sample.allocated));
  /** @type {import("./chart.js").Series[]} */
  const series = [{ label: "Allocated", values: hours.map((hour) => byHour.get(hour)?.allocated ?? null) }];
  if (peak >= latest.size * SIZE_SHOWN_FROM) {
    series.push({ label: "Size", color: "--ink", dashed: true, values: hours.map((hour) => byHour.get(hour)?.size ?? null) });
  }
  return chart(hours, series, {
    label: `Allocations per hour: ${size(samples[0].allocated)} at first, ${size(peak)} at most, and ${size(latest.allocated)} now`,
    format: (value) => (Number.isInteger(value) || value > 10 ? size(value) : rate(value)),
  });
}
