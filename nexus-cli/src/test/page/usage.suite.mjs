// Tests the views that answer "will we run out?".

import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { markup } from "./browser.mjs";

const LONG_LIST = 12;

/** @param {any} shared see page.test.mjs */
export function usageSuite({ cluster, allocate, release, keys, signedIn }) {
  describe("pool, group and ISP views", () => {
    /** @type {import("./browser.mjs").Tab} */
    let tab;
    const cell = (/** @type {string} */ label) => tab.page.getByRole("link", { name: label, exact: true });

    /** Runs the shown commands that match, after replacing their placeholder. */
    async function runRemedies(/** @type {RegExp} */ pattern, placeholder = "", value = "") {
      const lines = (await tab.page.locator("#view .command code").allInnerTexts()).filter((line) => pattern.test(line));
      assert.notEqual(lines.length, 0, `no command matches ${pattern}`);
      for (const line of lines) {
        await cluster.nexus(...line.replace(placeholder, value).split(" ").slice(1));
      }
    }

    before(async () => {
      await cluster.api("POST", "pools", { id: "town-a", cidr: "10.80.0.0/31", all_addresses: true });
      await cluster.api("POST", "pools", { id: "town-b", cidr: "10.81.0.0/20", hold_policy: "strict", metadata: { note: markup("metadata") } });
      await cluster.api("POST", "groups", { id: "town", pools: ["town-a", "town-b"] });
      await cluster.api("PUT", "isps/town-isp", { name: markup("name"), realm: "town.example", pools: ["town"] });
      await cluster.api("POST", "pools/town-b/reservations", { ip: "10.81.1.1", subscriber_id: markup("reserved") });
      await allocate("town-first", "town-a");
      await allocate("town-second", "town-a");
      for (let i = 0; i <= LONG_LIST; i++) {
        await allocate(`town-${i}`, "town-b", { ip: `10.81.0.${16 + i}`, circuit_id: markup("circuit") });
      }
      await release(`town-${LONG_LIST}`, "town-b");
      tab = await signedIn();
    });

    after(() => tab?.page.close());

    it("leads from the list of ISPs to a group, which it judges as a whole", async () => {
      assert.match(await tab.visit({ view: "pools" }), /town\s+2 pools.*14 of 4,095/s);
      assert.ok((await tab.follow("town-isp", "#view")).includes(markup("name")));
      await tab.assertIntact();

      const group = await tab.follow("town", "#view");
      assert.match(group, /4,095: 14 leased, 1 reserved, 1 withheld, 4,079 free/);
      assert.match(group, /In pool town-b, 1 address is withheld until \S+, because of a strict hold/);
      assert.doesNotMatch(group, /Full\./);
      await tab.page.locator("#view .chart canvas").waitFor();
      await tab.assertIntact();
      await tab.screenshot("group");

      assert.match(await tab.follow("town-a", "#view"), /the group town allocates from its other pools.*This pool alone: full\./s);
      assert.equal(await tab.page.locator("#view :is(.bad, .warn)").count(), 0, "a full pool of a group with room is normal");
    });

    it("maps a pool, and opens a cell with the keyboard", async () => {
      assert.match(await tab.visit({ view: "pool", id: "town-b" }), /12 leased\s+1 reserved\s+1 withheld\s+4,079 free\s+3 excluded/);
      await tab.assertIntact();
      await tab.screenshot("pool");

      await cell("10.81.0.0/28: 14 free, 2 excluded").press("ArrowRight");
      await tab.sees(".cell-detail", "10.81.0.16/28: 12 leased, 1 withheld, 3 free");
      await tab.page.keyboard.press("Enter");
      const part = await tab.results();
      assert.equal(new URL(tab.page.url()).searchParams.get("prefix"), "10.81.0.16/28");
      assert.match(part, /town-0\b.*town-11\b/s);
      assert.ok(!part.includes(markup("reserved")));
      assert.equal(await cell("10.81.0.28/32: 1 withheld").getAttribute("href"), "?find=10.81.0.28");
    });

    it("shows the same counts and the same forecast as the command line", async () => {
      await cluster.api("POST", "pools", { id: "hamlet", cidr: "10.83.0.0/31", all_addresses: true });
      await cluster.api("POST", "groups", { id: "hamlets", pools: ["hamlet", "town-b"] }); // a group with room raises no alert
      await cluster.api("POST", "pools/hamlet/reservations", { ip: "10.83.0.1", subscriber_id: "hamlet-static" });
      await allocate("hamlet-ann", "hamlet");
      for (const [id, outlook] of [["hamlet", /^full, because only reserved/], ["town-b", /./]]) {
        const [printed, shown] = await Promise.all([cluster.nexus("pool", "show", id), tab.visit({ view: "pool", id })]);
        const row = (/** @type {string} */ name) => new RegExp(`^${name} +(.*)$`, "m").exec(printed)[1];
        const counts = ["leased", "reserved", "withheld", "free"].map((state) => `${row(state)} ${state}`);
        assert.match(shown.replace(/(?<=\d),(?=\d)/g, ""), new RegExp(`${counts.join(", ")}[^]*${counts.join("\\s+")}`));
        assert.match(row("forecast"), outlook);
        assert.equal(await tab.page.innerText(".verdict"), `This pool alone: ${row("forecast")}.`);
      }
      await cluster.api("DELETE", "groups/hamlets");
      await release("hamlet-ann", "hamlet");
      await cluster.api("DELETE", "pools/hamlet");
    });

    it("shows the node's trend, and projects none of its own", async () => {
      assert.doesNotMatch(await tab.visit({ view: "pool", id: "town-b" }), /Trend of the daily peak/);
      // A real trend needs a week of history, so the test puts one into the node's response.
      const planner = await signedIn();
      await planner.page.route(/town-b\/usage/, async (route) => {
        await route.fulfill({ json: { ...await (await route.fetch()).json(), trend: { days: 9, per_day: 25, peak: 12 } } });
      });
      assert.match(await planner.visit({ view: "pool", id: "town-b" }), /Trend of the daily peak\s+\+25 per day over 9 days/);
      await planner.sees("#view .chart", "Allocated");
      assert.doesNotMatch(await planner.page.innerText("#view .chart"), /Projected/);
      await planner.page.close();
    });

    it("marks the addresses of expired leases as suspect, and lists them for a pool and a group", async () => {
      await cluster.api("POST", "pools", { id: "lapsed", cidr: "10.84.0.0/26" });
      await cluster.api("POST", "groups", { id: "lapsed-group", pools: ["lapsed"] });
      for (const host of [5, 6, 7]) {
        await allocate(`lapsed-${host}`, "lapsed", { ip: `10.84.0.${host}`, gateway_id: "lapsed-api", ttl: 1 });
      }
      for (const params of [{ view: "pool", id: "lapsed" }, { view: "group", id: "lapsed-group" }]) {
        await tab.visit(params);
        await tab.seesAfterPolling("#view a", "3 suspect addresses");
        const marked = await tab.page.locator(".map a.suspect").evaluateAll((cells) => cells.map((each) => each.ariaLabel.split("/")[0]));
        assert.deepEqual(marked, ["10.84.0.5", "10.84.0.6", "10.84.0.7"]);
        await tab.assertIntact();
        await tab.screenshot(`suspect-${params.view}`);
        assert.match(await tab.follow("3 suspect addresses"), /10\.84\.0\.5\s+lapsed-5\s+lapsed-api[^]*lapsed-6[^]*lapsed-7/);
      }
    });

    it("gives each page of the allocations a URL", async () => {
      await tab.visit({ view: "pool", id: "town-b" });
      await tab.follow("Next page", ".allocations");
      await tab.page.reload();
      await tab.results();
      assert.deepEqual(await tab.page.locator(".allocations td:nth-child(2)").allInnerTexts(), ["town-10", "town-11"]);
    });

    it("shows commands that make room", async () => {
      await tab.visit({ view: "group", id: "town" });
      await Promise.all([runRemedies(/pool update town-b/), runRemedies(/town-3/, "CIDR", "10.82.0.0/24")]);
      const pool = await cluster.api("GET", "pools/town-b");
      assert.deepEqual([pool.cidr, pool.hold_seconds], ["10.81.0.0/19", 900]);
      assert.deepEqual((await cluster.api("GET", "groups/town")).pools, ["town-a", "town-b", "town-3"]);

      await tab.visit({ view: "isp", id: "town-isp" });
      await runRemedies(/isp set/, "POOL", "town-3");
      assert.deepEqual((await cluster.api("GET", "isps/town-isp")).pools, ["town", "town-3"]);
    });

    it("shows a tenant nothing of another pool, and a monitor no addresses", async () => {
      const [tenant, monitor] = await Promise.all([
        cluster.nexus("key", "create", "town-tenant", "--role", "reader", "--pool", "town-a").then(signedIn),
        signedIn(keys.monitor),
      ]);
      assert.doesNotMatch(await tenant.visit({ view: "pool", id: "town-a" }), /Request failed|town-b|town-isp/);
      assert.match(await tenant.visit({ view: "group", id: "town" }), /^Pool group town\s+Request failed[^\n]*$/);
      const counts = await monitor.visit({ view: "pool", id: "town-b" });
      assert.match(counts, /8,189: 12 leased/);
      assert.doesNotMatch(counts, /Request failed|town-0/);
      await Promise.all([tenant.page.close(), monitor.page.close()]);
    });
  });
}
