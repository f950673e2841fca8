// Tests the view that answers "why is this customer offline?".

import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { markup } from "./browser.mjs";

const USER = "wendy.li@found.example";
const LINE = {
  "User-Name": USER,
  "NAS-Identifier": "bng-found",
  "Acct-Session-Id": "session-77",
  "Calling-Station-Id": "02-00-5E-10-00-77",
  "Agent-Circuit-Id": "olt-7/7",
  "Agent-Remote-Id": "flat-77",
};

/** @param {any} shared see page.test.mjs */
export function searchSuite({ cluster, allocate, signedIn }) {
  describe("search view", () => {
    /** @type {import("./browser.mjs").Tab} */
    let tab;
    let address = "";
    const run = async (/** @type {string} */ start) =>
      cluster.nexus(...(await tab.page.locator("#found code", { hasText: start }).first().innerText()).split(" ").slice(1));

    before(async () => {
      await cluster.api("POST", "pools", { id: "found-v4", cidr: "198.18.77.0/28", ttl: 3600 });
      await cluster.api("POST", "groups", { id: "found-group", pools: ["found-v4"] });
      await cluster.api("PUT", `subscribers/${USER}`, { name: "Wendy Lindström" });
      await cluster.api("PUT", "subscribers/wendell", { name: markup("customer") });
      await allocate("wendell", "found-v4", { circuit_id: markup("circuit"), gateway_id: markup("bng") });
      await cluster.api("POST", "radius/access?pool_id=found-v4", LINE);
      address = (await cluster.api("GET", `allocations/${USER}`)).ip;
      await cluster.api("POST", "radius/accounting", { ...LINE, "Acct-Status-Type": "Start", "Framed-IP-Address": address });
      tab = await signedIn();
    });

    after(() => tab?.page.close());

    it("opens a RADIUS subscriber by name, device or line", async () => {
      for (const text of ["WENDY", "lindstrom", "0200.5e10.0077", "olt-7/7", "flat-77"]) {
        assert.match(await tab.search(text), /wendy\.li@found\.example matches by[^]*olt-7\/7[^]*session-77\s+online[^]*Refused logins/, text);
      }
      await tab.sees("#found code", `nexus disconnect ${address}`);
      await tab.screenshot("search-subscriber");
      await tab.assertIntact();
    });

    it("lists several matches as text, with the CLI's result", async () => {
      const shown = await tab.search("wend");
      assert.ok(["customer", "circuit", "bng"].every((field) => shown.includes(markup(field))), shown);
      await tab.screenshot("search-matches");
      await tab.assertIntact();
      assert.match(await tab.follow(USER, "#found"), /Wendy Lindström/);

      const [json, table] = await Promise.all([cluster.nexus("search", "wend", "--output", "json"), cluster.nexus("search", "flat-77")]);
      assert.deepEqual(JSON.parse(json).matches, (await cluster.api("GET", "search?q=wend")).matches);
      assert.match(table, /subscriber +wendy\.li@found\.example .*remote id .*session-77 open/);
    });

    it("links to the views of pools, groups, BNGs and the history", async () => {
      const target = (/** @type {string} */ name) => tab.page.locator("#found").getByRole("link", { name, exact: true }).first().getAttribute("href");
      await tab.search("found");
      assert.equal(await target("found-v4"), "?view=pool&id=found-v4");
      assert.equal(await target("found-group"), "?view=group&id=found-group");
      assert.equal(await target("bng-found"), "?view=bng&id=bng-found");
      await tab.search(address);
      assert.equal(await target("Who had it before?"), `?view=history&ip=${address}`);
    });

    it("takes an address as an abuse report writes it, and a Japanese name of two characters", async () => {
      for (const text of [`${address}:51234`, address.replace(/\.(?=\d+$)/, "[.]")]) {
        assert.match(await tab.search(text), /Allocated to wendy\.li@found\.example[^]*Allocation history/, text);
      }
      await cluster.api("PUT", "subscribers/tanaka", { name: "田中太郎" });
      assert.match(await tab.search("田中"), /tanaka matches by part of the name/);
    });

    it("shows remedies that work", async () => {
      await tab.search("wendell");
      await run("nexus release");
      assert.match(await tab.search("wendell"), /has no allocations/);
      assert.match(await cluster.nexus("explain", "--pool=found-v4", "wendell"), /found-v4 +198\.18\.77\./);
    });

    it("shows the refusals of a customer who never had an address", async () => {
      await assert.rejects(allocate("unlucky@found.example", "found-v4", { ip: address }));
      assert.match(await tab.search("unlucky@found.example"), /Nothing matches\. You can search for[^]*Refused logins[^]*unlucky@found\.example/);
      await tab.screenshot("search-refused");
    });
  });
}
