// Draws time series with uPlot, which index.html loads from the node.

import { el } from "./dom.js";

/**
 * @typedef {object} Series
 * @property {string} label
 * @property {(number | null)[]} values null is a gap
 * @property {string} [color] a custom property of style.css
 * @property {boolean} [dashed] a dashed line has no fill
 */

/**
 * @typedef {object} ChartOptions
 * @property {string} label describes the chart to a screen reader
 * @property {(value: number) => string} format
 * @property {number} [height]
 * @property {number} [max] the top of the scale, which starts at 0
 * @property {boolean} [bare] leaves out the axes and the legend
 */

/**
 * Returns a chart that follows the width of its parent, and frees its listeners once it has left the document.
 *
 * @param {number[]} seconds Unix seconds, ascending
 * @param {Series[]} series
 * @param {ChartOptions} options
 */
export function chart(seconds, series, { label, format, height = 220, max, bare = false }) {
  const node = el("div", { class: "chart", role: "img", "aria-label": label });
  const color = (/** @type {string} */ name) => getComputedStyle(document.documentElement).getPropertyValue(name).trim();
  const axis = { show: !bare, stroke: () => color("--soft"), grid: { stroke: () => color("--line"), width: 1 }, ticks: { show: false } };
  const settings = {
    height,
    legend: { show: !bare },
    cursor: { show: !bare, y: false },
    scales: { y: { range: (/** @type {unknown} */ _, /** @type {number} */ __, /** @type {number} */ top) => [0, max ?? (top * 1.1 || 1)] } },
    axes: [
      { ...axis, space: 70, values: TIME_LABELS },
      { ...axis, size: 56, values: (/** @type {unknown} */ _, /** @type {number[]} */ ticks) => ticks.map(format) },
    ],
    series: [{ label: "Time", value: "{D} {MMM} {YYYY} {HH}:{mm}" }, ...series.map((each) => ({
      label: each.label,
      stroke: () => color(each.color ?? "--use"),
      fill: each.dashed ? undefined : () => `${color(each.color ?? "--use")}33`,
      dash: each.dashed ? [6, 4] : undefined,
      width: 1.5,
      value: (/** @type {unknown} */ _, /** @type {number | null} */ value) => (value === null ? "–" : format(value)),
    }))],
  };
  /** @type {any} */
  let plot = null;
  const observer = new ResizeObserver(() => requestAnimationFrame(() => {
    const width = node.clientWidth;
    if (plot !== null && !node.isConnected) {
      observer.disconnect();
      plot.destroy();
    } else if (plot !== null) {
      plot.setSize({ width, height });
    } else if (width > 0) {
      plot = new (/** @type {any} */ (globalThis).uPlot)({ ...settings, width }, [seconds, ...series.map((each) => each.values)], node);
    }
  }));
  node.style.minHeight = `${height}px`;
  observer.observe(node);
  return node;
}

/** uPlot's table of axis labels: the least seconds between ticks, the label, and a second line on a new year, month and day. */
const TIME_LABELS = [
  [28 * 86400, "{MMM}", "\n{YYYY}", null, null, null, null, null, 1],
  [86400, "{D} {MMM}", null, null, null, null, null, null, 1],
  [60, "{HH}:{mm}", "\n{D} {MMM}", null, "\n{D} {MMM}", null, null, null, 1],
  [0, "{HH}:{mm}:{ss}", "\n{D} {MMM}", null, "\n{D} {MMM}", null, null, null, 1],
];
