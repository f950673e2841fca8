// "What needs action now?" and "Is a BNG in trouble?" Each test removes its cause, so that later tests see a healthy cluster.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { markup } from "./browser.mjs";

/** @param {any} shared see page.test.mjs */
export function alertsSuite(shared) {
  const { cluster, allocate, release } = shared;

  /** Sends accounting for a session. The node refuses a report that shows a conflict, after it has recorded it. */
  const account = (user, bng, type, ip) => cluster.api("POST", "radius/accounting", {
    "User-Name": user, "Acct-Session-Id": user, "NAS-Identifier": bng, "Acct-Status-Type": type, "Framed-IP-Address": ip,
  }).catch((refusal) => assert.match(refusal.message, /returned 409/));

  /** Runs the command that the page shows, with its placeholders replaced. */
  async function run(tab, text, values = {}) {
    const line = await tab.page.locator("#state code").filter({ hasText: text }).first().innerText();
    return cluster.nexus(...line.replace(/[A-Z_]{4,}/g, (word) => values[word]).split(" ").slice(1));
  }

  async function disappears(tab, text) {
    await tab.poll();
    await tab.page.locator("#state").filter({ hasNotText: text }).waitFor();
  }

  describe("alerts and BNGs", () => {
    it("judges a group as a whole, and its remedy works", async () => {
      await cluster.api("POST", "pools", { id: "york-1", cidr: "10.70.0.0/31", all_addresses: true });
      await cluster.api("POST", "pools", { id: "york-2", cidr: "10.70.1.0/31", all_addresses: true });
      await cluster.api("POST", "groups", { id: "york", pools: ["york-1", "york-2"] });
      await cluster.api("POST", "pools", { id: "kiosk", cidr: "10.70.2.0/31", all_addresses: true });
      for (const pool of ["york", "kiosk"]) {
        await allocate("y1", pool);
        await allocate("y2", pool);
      }
      const tab = await shared.signedIn();
      await tab.sees("#state.bad", "Pool kiosk is full");
      await tab.sees("#pools tr.bad", "kiosk");
      await tab.sees("#pools tr:not(.bad, .warn)", /york-1.*group york.*2 of 2/);
      assert.doesNotMatch(await tab.page.innerText("#state"), /(Group|Pool) york/);
      await run(tab, "pool update kiosk", { WIDER_CIDR: "10.70.2.0/24" });

      await allocate("y3", "york");
      await allocate("y4", "york");
      await tab.poll();
      await tab.sees("#state.bad", "Group york is full");
      await tab.sees("#state a[href='?view=group&id=york']", "Show group");
      await tab.screenshot("alert-group");
      await tab.visit({ view: "pool", id: "york-1" });
      await tab.sees("#view p.bad", "The group york is full");
      await tab.follow("Show details", "#state");
      const [listed] = await Promise.all([cluster.nexus("alerts"), run(tab, "pool create", { NEW_POOL: "york-3", CIDR: "10.70.3.0/24" })]);
      assert.match(listed, /critical: Group york is full/);
      await run(tab, "group update york", { NEW_POOL: "york-3" });
      await disappears(tab, /york|kiosk/);
      await tab.page.close();
    });

    it("says when it leaves out alerts, or the node has done so", async () => {
      const tab = await shared.signedIn();
      const alerts = ["a", "b", "c"].map((subject) => (
        { kind: "POOL_FULL", severity: "CRITICAL", subject, summary: `Pool ${subject} is full`, advice: "", commands: [] }));
      const totals = { POOL_FULL: alerts.length };
      await tab.page.route(/api\/v1\/alerts/, async (route) => {
        await route.fulfill({ json: { ...await (await route.fetch()).json(), alerts, totals } });
      });
      await tab.seesAfterPolling("#state", "leaves out further alerts");
      const all = await tab.follow("Show all alerts", "#state");
      assert.match(all, /Pool c is full/);
      assert.doesNotMatch(all, /leaves out/);
      totals.POOL_FULL = 101;
      assert.match(await tab.visit({ view: "alerts" }), /leaves out further alerts/);
      await tab.page.close();
    });

    it("shows the table of a BNG that synchronizes, and its lease without a deadline", async () => {
      await cluster.api("POST", "pools", { id: "bath", cidr: "10.79.0.0/24", ttl: 3600 });
      const tab = await shared.signedIn();
      const sync = (table) => cluster.api("POST", "../../sync", { gateway_id: "bath-1", process_id: "p", table });
      const sessions = [{ subscriber_id: "bath-ann", pool_id: "bath", ip: "10.79.0.5", generation: 1 }];
      try {
        await sync({ token: (await sync()).table_token, last: true, sessions });
        await cluster.api("GET", "bngs?owner=true");
        await tab.visit({ view: "bng", id: "bath-1" });
        await tab.sees("#view table:has(th:text('Last table')) tr", /bath-1.*0\s*1\s*0\s*0\s*0$/);
        await tab.sees("#view code", "nexus bng request-table bath-1");
        await tab.screenshot("bng-sync");
        await tab.visit({ view: "pool", id: "bath" });
        await tab.sees("#view tr", /bath-ann.*with its session/);
      } finally {
        await cluster.api("POST", "gateways/bath-1/release", {});
        await tab.page.close();
      }
    });

    it("makes an address conflict a headline, and shows it at the BNG and in the shadow report", async () => {
      const bng = markup("b");
      await cluster.api("POST", "pools", { id: "hull", cidr: "10.71.0.0/24", ttl: 3600 });
      await allocate("hull-server", "hull", { ip: "10.71.0.5", gateway_id: "hull-api" });
      await account("hull-ann", bng, "Start", "10.71.0.6");
      await account("hull-bob", bng, "Start", "10.71.0.5");
      await account("hull-cat", bng, "Start", "10.72.0.9");
      const tab = await shared.signedIn();
      try {
        await tab.poll();
        await tab.sees("#state.bad", "Two sessions use 10.71.0.5 in pool hull");
        await tab.sees("#state code", "nexus disconnect 10.71.0.5 --in-conflict");
        assert.match(await run(tab, "explain 10.71.0.5"), /hull-bob/);
        await tab.assertIntact();
        await tab.screenshot("alert-conflict");

        await tab.follow("Show address", "#state");
        assert.match(await tab.follow("hull-bob", "#found"), /in conflict: it uses 10\.71\.0\.5, which is allocated to hull-server/);
        await tab.screenshot("search-conflict");
        const [found, explained] = await Promise.all([cluster.nexus("search", "hull-bob"), cluster.nexus("explain", "hull-bob")]);
        assert.match(found, /hull-bob .*10\.71\.0\.5 +in conflict with hull-server/);
        assert.doesNotMatch(found, /hull-api/, "the holder's BNG is not that of the second party");
        assert.match(explained, /10\.71\.0\.5.*CONFLICT: session hull-bob of hull-bob/);

        assert.ok((await tab.follow("BNGs", "#tabs")).includes(bng));
        await tab.screenshot("bngs");
        assert.match(await tab.follow(bng, "#view"), /reporting[^]*10\.71\.0\.5\s+lasting[^]*Refused logins[^]*10\.71\.0\.6\s+hull-ann/);
        await tab.assertIntact();
        await tab.screenshot("bng");
        assert.match(await tab.visit({ view: "shadow" }), /not safe to cut over[^]*lasting[^]*10\.72\.0\.9[^]*nexus pool create/);
        await tab.assertIntact();
        await tab.screenshot("shadow");
        const onApi = await tab.visit({ view: "bng", id: "hull-api" });
        assert.match(onApi, /API, does not synchronize[^]*reporting[^]*10\.71\.0\.5\s+hull-server/);
        assert.doesNotMatch(onApi, /about \d|dropped packets|Known as/);
      } finally {
        await account("hull-bob", bng, "Stop", "10.71.0.5");
        await account("hull-ann", bng, "Stop", "10.71.0.6");
        await release("hull-server", "hull");
      }
      await tab.follow("Overview");
      await disappears(tab, "10.71.0.5");
      await tab.page.close();
    });

    // Real silence takes two minutes, so this test changes the state in the node's response. AlertHttpTest covers the detection.
    it("marks a silent BNG, and shows how to release its leases", async () => {
      await cluster.api("POST", "pools", { id: "wells", cidr: "10.74.0.0/24", ttl: 3600 });
      await account("wells-ann", "bng-wells", "Start", "10.74.0.6");
      const tab = await shared.signedIn();
      await tab.page.route(/api\/v1\/bngs/, async (route) => {
        const list = await (await route.fetch()).json();
        await route.fulfill({ json: { ...list, bngs: list.bngs.map((bng) => ({ ...bng, state: "SILENT" })) } });
      });
      assert.match(await tab.follow("BNGs", "#tabs"), /bng-wells\s+silent\s+RADIUS/);
      assert.match(await tab.follow("bng-wells", "#view"), /This BNG is silent[^]*nexus release --all-of-bng=bng-wells[^]*wells-ann/);
      await tab.assertIntact();
      await tab.page.close();
      await account("wells-ann", "bng-wells", "Stop", "10.74.0.6");
    });

    it("suggests the BNG for a mistyped name, and offers no release", async () => {
      await cluster.api("POST", "pools", { id: "leeds", cidr: "10.75.0.0/24", ttl: 3600 });
      await account("leeds-ann", "bng-leeds-1", "Start", "10.75.0.6");
      const tab = await shared.signedIn();
      for (const id of ["leeds", "BNG-LEEDS-1"]) {
        const shown = await tab.visit({ view: "bng", id });
        assert.match(shown, /Did you mean bng-leeds-1\?/);
        assert.doesNotMatch(shown, /nexus release/);
      }
      assert.match(await tab.follow("bng-leeds-1", "#view"), /leeds-ann/);
      await tab.page.close();
      await account("leeds-ann", "bng-leeds-1", "Stop", "10.75.0.6");
    });

    it("shows a limited key only its own BNGs, and warns of a key that expires", async () => {
      const tab = await shared.signedIn(shared.keys.shopsReader);
      assert.match(await tab.visit({ view: "shadow" }), /needs a credential without limits/);
      assert.match(await tab.follow("BNGs", "#tabs"), /No BNG has a session/);
      assert.match(await tab.visit({ view: "alerts" }), /There are no alerts/);
      await tab.page.close();

      await cluster.nexus("key", "expire", "shops-noc", "--in", "1s");
      const noc = await shared.signedIn();
      await noc.sees("#state", /The reader credential 'shops-noc' expire[sd] at/);
      await noc.sees("#state time", /\d\d:\d\d:\d\d$/);
      assert.doesNotMatch(await noc.page.innerText("#state"), /`|\dT\d\d:/, "alerts have local times and no backticks");
      await run(noc, "key expire shops-noc");
      await disappears(noc, "shops-noc");
      await noc.page.close();
    });
  });
}
