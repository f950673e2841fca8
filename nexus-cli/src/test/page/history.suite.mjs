// Tests the view that answers "who had this address at that time?".

import assert from "node:assert/strict";
import { text } from "node:stream/consumers";
import { after, before, describe, it } from "node:test";
import { markup } from "./browser.mjs";

const IP = "203.0.113.7";
const FIRST = `=${markup("first")}`;

/** @param {any} shared see page.test.mjs */
export function historySuite({ cluster, allocate, keys, signedIn }) {
  describe("history view", () => {
    /** @type {import("./browser.mjs").Tab} */
    let tab;
    /** An instant at which the first subscriber had the address. */
    let during = "";
    const ask = (/** @type {Record<string, string>} */ params) => tab.visit({ view: "history", ip: IP, ...params });

    before(async () => {
      await cluster.api("POST", "pools", { id: "reported", cidr: "203.0.113.0/28", hold_seconds: 0 });
      await cluster.api("POST", "pools", { id: "reported-vpn", cidr: "203.0.113.16/28", space: "reported" });
      await allocate(FIRST, "reported", { ip: IP, gateway_id: "bng-reported", circuit_id: markup("circuit") });
      await cluster.api("DELETE", `allocations/${encodeURIComponent(FIRST)}?pool_id=reported&gateway_id=bng-reported`);
      await allocate("successor", "reported", { ip: IP });
      during = (await cluster.api("GET", `history/${IP}`)).tenures[0].from;
      tab = await signedIn();
    });

    after(() => tab?.page.close());

    it("names the holder for a pasted address and a local time, and warns of a close change", async () => {
      const tokyo = new Date(Date.parse(during) + 9 * 3_600_000).toISOString().replace("T", " ").replace("Z", "");
      await tab.follow("History");
      await tab.page.getByLabel("Address", { exact: true }).fill("203.0.113[.]7:51234");
      await tab.page.getByLabel("Time", { exact: true }).fill(tokyo);
      await tab.page.getByLabel("Time zone").fill("Asia/Tokyo");
      await tab.page.keyboard.press("Enter");
      const shown = await tab.results();
      assert.equal(await tab.page.innerText(".verdict"), `${FIRST} had ${IP}`);
      assert.ok(shown.includes(`${during.replace("T", " ").replace("Z", "")} UTC, which is ${tokyo.replace(/\.000$/, "")} +09:00 in Asia/Tokyo`), shown);
      const { time_warnings: warnings } = await cluster.api("GET", `history/${IP}?at=${during}`);
      assert.match(warnings[0], /began or ended within 5 minutes/);
      assert.ok(shown.includes(warnings[0]), shown);
      assert.equal(await tab.page.locator("#history tbody tr").count(), 2);
      await tab.screenshot("history");
      await tab.assertIntact();

      const [, ...words] = (await tab.page.locator("#view .command code").first().innerText()).split(" ");
      assert.ok((await cluster.nexus(...words)).includes(FIRST), "the command gives the same answer");
    });

    it("downloads the holders as CSV without formulas", async () => {
      await ask({});
      const started = tab.page.waitForEvent("download");
      await tab.page.getByRole("button", { name: "Download CSV" }).press("Enter");
      const download = await started;
      assert.equal(download.suggestedFilename(), `history-${IP}.csv`);
      assert.match(await text(await download.createReadStream()), /^ip,prefix,.*\r\n.*,"'=.*\r\n.*,successor,.*\r\n$/);
    });

    it("offers the readings of an ambiguous time", async () => {
      assert.match(await ask({ at: "03/04/2021 2:05 PM", zone: "UTC" }), /either the day or the month/);
      assert.match(await tab.follow("Read it as 2021-03-04T14:05:00Z"), /no longer known[^]*2021-03-04 14:05:00 UTC[^]*outside the retention/);
      assert.match(await ask({ at: "2021-10-31 02:30", zone: "Europe/Berlin" }), /occurs twice/);
      assert.match(await tab.follow("Read it as 2021-10-31T02:30:00+02:00"), /2021-10-31 00:30:00 UTC/);
      assert.match(await ask({ at: "2021-10-31 02:30" }), /has no time zone/);
      assert.match(await tab.follow("Read it in UTC"), /2021-10-31 02:30:00 UTC/);
      assert.match(await ask({ at: "2021-10-31 02:30 IST" }), /IST stands for several zones/);
    });

    it("points to the address space that contains the address", async () => {
      assert.match(await ask({ ip: "203.0.113.20", at: during }), /no record of a holder[^]*No current pool in the address space default/);
      assert.doesNotMatch(await tab.follow("Look in reported"), /No current pool/);
    });

    it("does not call an address foreign because nobody had it", async () => {
      await cluster.api("POST", "pools", { id: "reported-twin", cidr: "203.0.113.0/28", space: "reported" });
      const shown = await ask({ ip: "203.0.113.9", at: during });
      assert.match(shown, /no record of a holder/);
      assert.doesNotMatch(shown, /No current pool|Look in/);
      await tab.sees("#heard", "history as of");
    });

    it("finds a holder at the start time that it shows, and names nobody's past for a future time", async () => {
      await ask({});
      const from = await tab.page.locator("#history tbody tr:has-text('successor') time").first().innerText();
      assert.match(await ask({ at: from }), /successor had/);

      const future = await ask({ at: "2099-01-01 00:00 UTC" });
      assert.match(future, /This time has not come yet[^]*The present holder of 203\.0\.113\.7 is successor/);
      assert.doesNotMatch(future, / had 203/);
      await tab.screenshot("history-future");
    });

    it("takes an abbreviation as the zone, and warns of the wrong season", async () => {
      assert.match(await ask({ at: "2021-07-01 14:05", zone: "CET" }), /2021-07-01 13:05:00 UTC[^]*uses CEST on this date/);
    });

    it("shows a scoped key nothing of another pool", async () => {
      const tenant = await signedIn(keys.shopsReader);
      const shown = await tenant.visit({ view: "history", ip: IP, at: during });
      assert.match(shown, /no record of a holder[^]*this credential's scope[^]*before Nexus served the pool/);
      assert.doesNotMatch(shown, /first|successor|bng-reported/);
      await tenant.page.close();
    });
  });
}
