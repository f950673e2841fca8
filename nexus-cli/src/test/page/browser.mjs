// Drives the status page in headless Chromium.

import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { chromium } from "playwright-core";

const TIMEOUT_MILLIS = Number(process.env.PAGE_TIMEOUT_MILLIS ?? 70_000);
const POLL_MILLIS = 1000;
const DESKTOP = { width: 1360, height: 900 };
const PHONE = { width: 360, height: 740 };

/** @param {string} field Returns a name that would add elements and run a script if the page read it as markup. */
export const markup = (field) => `"'><img src=x onerror=alert(1)><u>${field}</u>&amp;`;

/** Starts the Chromium on PATH. It resolves no host name, so it can reach only the cluster on loopback. */
export function launchChromium() {
  const executablePath = (process.env.PATH ?? "").split(delimiter)
    .flatMap((dir) => ["chromium", "chromium-browser"].map((name) => join(dir, name)))
    .find((file) => existsSync(file));
  if (executablePath === undefined) {
    throw new Error("Chromium is not on PATH. Install the package chromium.");
  }
  return chromium.launch({
    executablePath,
    args: [
      "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update",
      "--disable-sync", "--no-proxy-server", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
    ],
  });
}

/** One browser tab with its own storage. */
export class Tab {
  /** @param {import("playwright-core").Page} page */
  constructor(page) {
    this.page = page;
  }

  /**
   * @param {import("playwright-core").Browser} browser
   * @param {string} url a page of a node
   * @param {string[]} faults receives script errors, CSP violations, dialogs and requests to other origins
   */
  static async open(browser, url, faults) {
    // The browser does not know the cluster's CA.
    const page = await browser.newPage({ ignoreHTTPSErrors: true, viewport: DESKTOP });
    page.setDefaultTimeout(TIMEOUT_MILLIS);
    page.on("pageerror", (error) => faults.push(`script error: ${error.stack}`));
    page.on("dialog", (dialog) => faults.push(`dialog: ${dialog.message()}`) && dialog.dismiss());
    page.on("console", (message) => {
      // Chromium logs CSP violations as errors, but also every 401, 404 and refused connection, which the tests cause.
      if (message.type() === "error" && !message.text().startsWith("Failed to load resource")) {
        faults.push(`console: ${message.text()}`);
      }
    });
    page.on("request", (request) => {
      if (new URL(request.url()).origin !== new URL(url).origin) {
        faults.push(`request to ${request.url()}`);
      }
    });
    await page.goto(url);
    return new Tab(page);
  }

  /** @param {string} key */
  async signIn(key) {
    await this.page.getByLabel("API key").fill(key);
    await this.page.getByRole("button", { name: "Sign in" }).click();
  }

  /**
   * Waits until a visible element contains the text.
   *
   * @param {string} selector
   * @param {string | RegExp} text
   */
  async sees(selector, text) {
    try {
      await this.page.locator(selector).filter({ hasText: text, visible: true }).first().waitFor();
    } catch (cause) {
      throw new Error(`${selector} does not show ${text}. The page reads:\n${await this.page.innerText("body")}`, { cause });
    }
  }

  /** Makes the page poll at once, as it does when the user returns to its tab. A slow node is otherwise polled rarely. */
  async poll() {
    await this.page.evaluate(() => document.dispatchEvent(new Event("visibilitychange")));
  }

  /**
   * Like `sees`, but makes the page poll until then, so that the test need not wait for the view's next refresh.
   *
   * @param {string} selector
   * @param {string | RegExp} text
   */
  async seesAfterPolling(selector, text) {
    const polling = setInterval(() => this.poll().catch(() => {}), POLL_MILLIS); // a poll fails while the page navigates
    try {
      await this.sees(selector, text);
    } finally {
      clearInterval(polling);
    }
  }

  /**
   * Searches, and resolves to the text of the results.
   *
   * @param {string} query
   */
  async search(query) {
    const input = this.page.getByRole("searchbox", { name: "Search" });
    await input.fill(query);
    await input.press("Enter");
    return this.results();
  }

  /**
   * Loads a view by its URL, and resolves to its text.
   *
   * @param {Record<string, string>} params
   */
  async visit(params) {
    await this.page.goto(new URL(`?${new URLSearchParams(params)}`, this.page.url()).href);
    return this.results();
  }

  /**
   * Follows a link with the keyboard, and resolves to the text of the view.
   *
   * @param {string} name
   * @param {string} [selector] the part of the page that has the link
   */
  async follow(name, selector = "body") {
    await this.page.locator(selector).getByRole("link", { name, exact: true }).first().press("Enter");
    return this.results();
  }

  /** Waits until the current view has loaded, and resolves to its text. */
  async results() {
    await this.page.locator("body[data-view]:not(:has([aria-busy]))").waitFor();
    return this.page.locator("#view").innerText();
  }

  /** Fails if the page contains an element of the tests' hostile names, or is wider than a phone or a desktop. */
  async assertIntact() {
    assert.equal(await this.page.locator("body :is(img, u, script)").count(), 0);
    for (const viewport of [PHONE, DESKTOP]) {
      await this.#resize(viewport);
      assert.equal(await this.overflow(), 0, `overflow at ${viewport.width} px`);
    }
  }

  /**
   * Charts follow the window one frame later.
   *
   * @param {{width: number, height: number}} viewport
   */
  async #resize(viewport) {
    await this.page.setViewportSize(viewport);
    for (let frame = 0; frame < 3; frame++) {
      await this.page.evaluate(() => new Promise(requestAnimationFrame));
    }
  }

  /** Resolves to the ids in the pool table, sorted. */
  async poolIds() {
    await this.page.locator("#pools").waitFor();
    return (await this.page.locator("#pools tbody b").allInnerTexts()).sort();
  }

  /** Resolves to the width in pixels by which the page exceeds the window. */
  overflow() {
    return this.page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth);
  }

  /**
   * Saves the page at both widths if PAGE_SCREENSHOTS names a directory.
   *
   * @param {string} name
   */
  async screenshot(name) {
    const dir = process.env.PAGE_SCREENSHOTS;
    for (const viewport of dir ? [PHONE, DESKTOP] : []) {
      await this.#resize(viewport);
      await this.page.screenshot({ path: join(dir, `${name}-${viewport.width}.png`), fullPage: true });
    }
  }
}
