// Times each view of the status page for scripts/bench/page. A load is a full navigation: it begins with the request
// for the page, and ends at the first frame in which the view has all of its data.

import { fill, sampleOf } from "./bench-data.mjs";
import { launchChromium, Tab } from "./browser.mjs";

const TARGET_MILLIS = 1000;

const [launcher, url, dir, ...numbers] = process.argv.slice(2);
const [allocations, pools, warmup, rounds] = numbers.map(Number);

const started = performance.now();
await fill({ launcher, url, dir, allocations, pools });
const sample = sampleOf(allocations, pools);
console.log(`The node has ${allocations} allocations in ${pools} pools after ${Math.round((performance.now() - started) / 1000)} s.`);

/**
 * The name and URL parameters of each view, and an element that shows that its data has arrived.
 *
 * @type {[string, Record<string, string>, string][]}
 */
const VIEWS = [
  ["overview", {}, "#state:is(.good, .warn, .bad)"],
  ["alerts", { view: "alerts" }, "#view section"],
  ["cluster", { view: "cluster" }, "#nodes li"],
  ["pools", { view: "pools" }, "#pools tbody tr"],
  ["pool", { view: "pool", id: sample.pool }, "#view tbody tr"],
  ["group", { view: "group", id: sample.group }, "#view tbody tr"],
  ["ISP", { view: "isp", id: sample.isp }, "#view tbody tr"],
  ["BNGs", { view: "bngs" }, "#view tbody tr"],
  ["BNG", { view: "bng", id: sample.bng }, "#view tbody tr"],
  ["shadow report", { view: "shadow" }, "#view section"],
  ["events", { view: "events" }, "#view tbody tr"],
  ["history", { view: "history", ip: sample.address, at: new Date().toISOString() }, "#view tbody tr"],
  ...Object.entries({
    "user name": sample.user, "start of a name": "user1", "MAC address": sample.mac, "circuit id": sample.circuit,
    address: sample.address, prefix: "10.0.0.0/8", BNG: sample.bng,
  }).map(([kind, find]) => [`search: ${kind}`, { find }, "#view section a"]),
  ["search: no match", { find: "nobody" }, "#view section"],
];

/**
 * Resolves to the milliseconds that a view took, or rejects if it shows an error or lacks its data.
 *
 * @param {import("playwright-core").Page} page
 * @param {Record<string, string>} params
 * @param {string} content
 */
async function load(page, params, content) {
  await page.goto("about:blank");
  await page.goto(`${url}?${new URLSearchParams(params)}`, { waitUntil: "commit" });
  // The node's first status and pool list fill the elements outside #view, which are never aria-busy.
  const awaited = content.startsWith("#view") ? "body" : content;
  const end = await page.waitForFunction((selector) =>
    document.querySelector("body[data-view]:not(:has([aria-busy]))") && document.querySelector(selector) && performance.now(), awaited);
  if (await page.locator("#view [role=alert]").count() > 0 || await page.locator(content).count() === 0) {
    throw new Error((await page.innerText("#view")).replace(/\s+/g, " ").slice(0, 200));
  }
  return end.jsonValue();
}

const browser = await launchChromium();
try {
  /** @type {string[]} */
  const faults = [];
  const { page } = await Tab.open(browser, url, faults);
  const results = VIEWS.map(([name, params, content]) => ({ name, params, content, millis: [], error: "" }));
  for (let round = 0; round < warmup + rounds; round++) {
    for (const view of results.filter(({ error }) => !error)) {
      await load(page, view.params, view.content).then((millis) => view.millis.push(millis), (error) => (view.error = error.message));
    }
  }

  console.log(`${"view".padEnd(24)}  median   worst  (ms; ${rounds} loads after ${warmup} to warm up)`);
  for (const { name, millis, error } of results) {
    const sorted = millis.slice(warmup).sort((a, b) => a - b);
    const median = (sorted[(rounds - 1) >> 1] + sorted[rounds >> 1]) / 2;
    console.log(name.padEnd(24) + (error ? `  failed: ${error}` : [median, sorted.at(-1)].map((each) => each.toFixed(0).padStart(8)).join("")));
    if (error || median >= TARGET_MILLIS) {
      process.exitCode = 1;
    }
  }
  for (const fault of new Set(faults)) {
    console.error(fault);
    process.exitCode = 1;
  }
} finally {
  await browser.close();
}
