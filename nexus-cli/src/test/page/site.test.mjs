// Opens the site of scripts/build-site from its files, without a network.
import assert from "node:assert/strict";
import { test } from "node:test";
import { launchChromium } from "./browser.mjs";

const SITE = new URL("../../../../target/site/", import.meta.url).href;

test("the site draws its diagrams and finds a heading", async (t) => {
  const browser = await launchChromium();
  t.after(() => browser.close());
  const page = await browser.newPage({ viewport: { width: 1440, height: 1000 } });
  const problems = [];
  page.on("pageerror", (error) => problems.push(error.message));
  page.on("requestfailed", (request) => problems.push(request.url()));

  for (const path of ["index.html", "docs/design/architecture.html"]) {
    await page.goto(SITE + path, { waitUntil: "networkidle" });
    await page.locator(".diagram svg").waitFor();
  }
  await page.getByPlaceholder("Search").pressSequentially("missed start");
  await page.locator('.md-search-result a[href$="session-expiry.html#a-missed-start"]').click();

  assert.match(await page.locator(":target").innerText(), /^A missed Start/);
  assert.deepEqual(problems, []);
});
