// Tests that an open view follows the cluster, and that it keeps the user's place while it does.

import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";

const LONG_LIST = 40;

/** @param {any} shared see page.test.mjs */
export function refreshSuite({ cluster, allocate, release, signedIn }) {
  describe("open views", () => {
    /** @type {import("./browser.mjs").Tab} */
    let tab;

    before(async () => {
      await cluster.api("POST", "pools", { id: "moving", cidr: "10.85.0.0/20" });
      await cluster.api("POST", "pools", { id: "crowded", cidr: "10.86.0.0/16" });
      await allocate("moving-ann", "moving", { gateway_id: "moving-1" });
      await Promise.all(Array.from({ length: LONG_LIST }, (_, i) => allocate(`crowded-${i}`, "crowded")));
      tab = await signedIn();
    });

    after(() => tab?.page.close());

    it("updates a search result by itself, and reads the audited history only after a change", async () => {
      const { ip } = await allocate("moving-bob", "moving");
      const requests = [];
      tab.page.on("request", (request) => requests.push(request.url()));
      assert.match(await tab.search(ip), /llocated to moving-bob/);
      await tab.page.waitForResponse(/api\/v1\/search/);
      await release("moving-bob", "moving");
      await tab.sees("#found article", "On hold for its last holder");
      assert.equal(requests.filter((url) => url.includes("api/v1/history")).length, 2);
    });

    it("updates the list of BNGs while a link in it has the keyboard's focus", async () => {
      await tab.follow("BNGs", "#tabs");
      await tab.page.locator("#view").getByRole("link", { name: "moving-1" }).focus();
      await allocate("moving-cat", "moving", { gateway_id: "moving-2" });
      await tab.seesAfterPolling("#view a", "moving-2");
      await tab.sees("#view a:focus", "moving-1");
    });

    it("updates a pool's counts, map and list together, and says when a selection pauses it", async () => {
      await tab.visit({ view: "pool", id: "moving" });
      await tab.page.locator(".verdict").selectText();
      await allocate("moving-dan", "moving");
      await tab.seesAfterPolling("#heard", /paused since \d\d:\d\d:\d\d, because text is selected/);
      await tab.screenshot("paused");

      await tab.page.evaluate(() => getSelection().removeAllRanges());
      await tab.seesAfterPolling(".allocations", "moving-dan");
      assert.match(await tab.results(), /: 3 leased,[^]*Address space\s+3 leased/);
      await tab.page.locator("#view .chart canvas").waitFor();
      await tab.sees("#heard", "live");
    });

    it("replaces a failed search once the node responds again", async () => {
      await tab.page.route(/api\/v1\/search/, (route) => route.abort(), { times: 1 });
      assert.match(await tab.search("moving-ann"), /did not respond/);
      await tab.seesAfterPolling("#found article", "moving-ann");
    });

    it("returns to the filter and the position after a step back", async () => {
      await tab.follow("Pools", "#tabs");
      await tab.page.getByLabel("Filter pools").fill("crowd");
      await tab.follow("crowded", "#pools");
      await tab.page.goBack();
      await tab.sees("#pools .note", /^1 of \d+ pools/);
      assert.equal(await tab.page.getByLabel("Filter pools").inputValue(), "crowd");

      await tab.visit({ view: "pool", id: "crowded", list: "allocations" });
      const last = tab.page.locator(".allocations tbody a").last();
      await last.focus();
      const position = await tab.page.evaluate(() => scrollY);
      assert.ok(position > 0);
      await last.press("Enter");
      await tab.results();
      await tab.page.goBack();
      await tab.page.waitForFunction((y) => scrollY === y, position);
    });
  });
}
