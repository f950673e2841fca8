// Opens the site of scripts/build-site from its files, without a network.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { after, afterEach, before, test } from "node:test";
import { launchChromium } from "./browser.mjs";

const SITE = new URL("../../../../target/site/", import.meta.url);
const PAGES = readdirSync(SITE, { recursive: true }).filter((path) => path.endsWith(".html"));
const GENERATED_LISTS = ["commands", "routes", "rpcs"].map((name) => `docs/reference/${name}.html`);
const INTERNALS = /^docs\/(design|development)\//;

let browser;
let page;
const problems = [];

before(async () => {
  browser = await launchChromium();
  page = await browser.newPage({ viewport: { width: 1440, height: 1000 } });
  page.on("pageerror", (error) => problems.push(error.message));
  page.on("requestfailed", (request) => problems.push(request.url()));
});
afterEach(() => assert.deepEqual(problems.splice(0), []));
after(() => browser?.close());

/** @param {string} path */
const read = (path) => readFileSync(new URL(path, SITE), "utf8");

/** @param {string} path */
const open = (path) => page.goto(new URL(path, SITE).href, { waitUntil: "networkidle" });

/**
 * Searches from the start page, and resolves to the paths of all pages found, best first.
 *
 * @param {string} query
 */
async function search(query) {
  await open("index.html");
  const meta = page.locator(".md-search-result__meta");
  await page.getByPlaceholder("Search").focus();
  await meta.filter({ hasText: "Type to start searching" }).waitFor();
  // Single keystrokes would show the results of an incomplete query first.
  await page.getByPlaceholder("Search").fill(query);
  await page.keyboard.press("End");
  await meta.filter({ hasText: "matching document" }).waitFor();

  // The list grows by ten pages each time it is scrolled to its end.
  const total = parseInt(await meta.innerText(), 10) || 0;
  const results = page.locator(".md-search-result__item > a:first-child");
  await page.waitForFunction((count) => {
    const list = document.querySelector(".md-search__scrollwrap");
    list.scrollTop = list.scrollHeight;
    return list.querySelectorAll(".md-search-result__item").length === count;
  }, total);
  const urls = await results.evaluateAll((links) => links.map((link) => link.href));
  return urls.map((url) => url.slice(SITE.href.length));
}

test("the site draws every diagram", async () => {
  const withDiagrams = PAGES.filter((path) => read(path).includes('class="diagram"'));
  assert.ok(withDiagrams.includes("docs/design/architecture.html"));

  for (const path of withDiagrams) {
    await open(path);
    for (const diagram of await page.locator(".diagram").all()) {
      await diagram.locator("svg").first().waitFor();
    }
    assert.equal(await page.locator(".diagram .error-icon").count(), 0, `${path} has an invalid diagram`);
  }
});

test("a search result leads to its heading", async () => {
  await search("hidden attributes");
  await page.locator('.md-search-result a[href$="radius-endpoint.html#hidden-attributes"]').click();

  assert.match(await page.locator(":target").innerText(), /^Hidden attributes/);
});

test("the search ranks guides before the generated lists", async () => {
  const found = await search("create pool");

  assert.doesNotMatch(found[0], /^docs\/reference\//);
  for (const list of GENERATED_LISTS) {
    assert.ok(found.indexOf(list) >= 3, `${list} is missing or among the first three of: ${found.join(", ")}`);
  }
});

test("the name of an RPC still finds its reference first", async () => {
  const found = await search("GetAddressMap");

  assert.equal(found[0], "docs/reference/rpcs.html");
});

test("the search omits the pages on design and development", async () => {
  assert.match(read("docs/design/ratis.html"), /Raft/);
  assert.match(read("docs/development/contributing.html"), /Raft/);

  const found = await search("Raft");

  assert.notDeepEqual(found, []);
  assert.deepEqual(found.filter((path) => INTERNALS.test(path)), []);
});
