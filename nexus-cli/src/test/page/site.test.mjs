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
 * Searches from the start page, and resolves to the paths of the best pages, which the theme shows without scrolling.
 *
 * @param {string} query
 */
async function search(query) {
  await open("index.html");
  const meta = page.locator(".md-search-result__meta");
  const input = page.locator(".md-search__input");
  await input.focus();
  await meta.filter({ hasText: "Type to start searching" }).waitFor();
  // Single keystrokes would show the results of an incomplete query first.
  await input.fill(query);
  await page.keyboard.press("End");
  await meta.filter({ hasText: "matching document" }).waitFor();
  const results = page.locator(".md-search-result__item > a:first-child");
  await results.first().waitFor();
  const urls = await results.evaluateAll((links) => links.map((link) => link.href));
  return urls.map((url) => url.slice(SITE.href.length).replace(/[?#].*/, ""));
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

test("the navigation has the sections of the index", async () => {
  await open("index.html");
  const labels = await page.locator(".md-nav--primary > .md-nav__list > .md-nav__item--nested > label").allInnerTexts();

  assert.deepEqual(labels.slice(0, 3).map((label) => label.trim()), ["Start", "Install", "Connect a gRPC BNG"]);
});

test("a search result leads to its heading", async () => {
  await search("hidden attributes");
  await page.locator('.md-search-result a[href$="radius-proxy.html#hidden-attributes"]').click();

  assert.match(await page.locator(":target").innerText(), /^Hidden attributes/);
});

test("the search ranks guides before the generated lists", async () => {
  const found = await search("create pool");

  assert.doesNotMatch(found[0], /^docs\/reference\//);
  assert.deepEqual(found.filter((path) => GENERATED_LISTS.includes(path)), []);
});

test("the name of an RPC still finds its reference first", async () => {
  const found = await search("GetAddressMap");

  assert.equal(found[0], "docs/reference/rpcs.html");
});

test("the search finds a setting with or without its section", async () => {
  for (const query of ["cluster.election_timeout", "election_timeout"]) {
    assert.ok((await search(query)).includes("docs/reference/configuration.html"), query);
  }
});

test("the search omits the pages on design and development", () => {
  const indexed = JSON.parse(read("search/search_index.json")).docs.map((doc) => doc.location);

  assert.ok(PAGES.some((path) => INTERNALS.test(path)));
  assert.ok(indexed.includes("docs/reference/configuration.html#clusterpeers"));
  assert.deepEqual(indexed.filter((path) => INTERNALS.test(path)), []);
});
