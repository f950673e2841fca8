// Tests the status page in Chromium against a secured cluster. The tests share the cluster and run in order.

import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, afterEach, before, describe, it } from "node:test";
import { alertsSuite } from "./alerts.suite.mjs";
import { blocksSuite } from "./blocks.suite.mjs";
import { launchChromium, markup, Tab } from "./browser.mjs";
import { Cluster } from "./cluster.mjs";
import { eventsSuite } from "./events.suite.mjs";
import { historySuite } from "./history.suite.mjs";
import { refreshSuite } from "./refresh.suite.mjs";
import { searchSuite } from "./search.suite.mjs";
import { overdueTablesSuite, tablesSuite } from "./tables.suite.mjs";
import { usageSuite } from "./usage.suite.mjs";

const HEALTHY = "All 3 nodes are up, every segment has a leader";

describe("status page", () => {
  const dir = mkdtempSync(join(tmpdir(), "nexus-page-"));
  const cluster = new Cluster(dir);
  /** @type {string[]} */
  const faults = [];
  let browser;
  /** API keys. Each costs the start of a JVM, so the suites share them. `shopsReader` reads only the pool "shops". */
  const keys = { reader: "", tenant: "", monitor: "", shopsReader: "" };
  /** The tab of the unlimited reader, which stays open throughout. */
  let tab;

  const open = (query = "") => Tab.open(browser, cluster.nodes[0].url + query, faults);
  const allocate = (subscriber, pool, more = {}) => cluster.api("POST", "allocations", { subscriber_id: subscriber, pool_id: pool, ...more });
  const release = (subscriber, pool) => cluster.api("DELETE", `allocations/${encodeURIComponent(subscriber)}?pool_id=${pool}`);

  /** What the suites of the single views share. Each uses pools, addresses and names of its own. */
  const shared = {
    cluster,
    dir,
    allocate,
    release,
    keys,
    /** Opens a tab and signs in, by default as the unlimited reader. */
    async signedIn(key = keys.reader) {
      const opened = await open();
      await opened.signIn(key);
      await opened.results();
      return opened;
    },
  };

  before(async () => {
    browser = await launchChromium();
    await cluster.start();
    const [reader, tenant, monitor, shopsReader] = await Promise.all([
      cluster.nexus("key", "create", "noc", "--role", "reader"),
      cluster.nexus("key", "create", "tenant", "--role", "bng", "--pool", "shops"),
      cluster.nexus("key", "create", "wall", "--role", "monitor"),
      cluster.nexus("key", "create", "shops-noc", "--role", "reader", "--pool", "shops"),
      cluster.api("POST", "pools", { id: "homes", cidr: "100.64.0.0/24" }),
      cluster.api("POST", "pools", { id: "shops", cidr: "100.64.128.0/17" }), // so large that a slow run raises no forecast alert
      cluster.api("POST", "pools", { id: "homes-v6", cidr: "2001:db8::/40", prefix: 56 }),
    ]);
    Object.assign(keys, { reader, tenant, monitor, shopsReader });
    await allocate("jane@isp.example", "homes", { ip: "100.64.0.7", gateway_id: "bng-1", circuit_id: "olt-3/1/4", ttl: 3600 });
    await allocate("jane@isp.example", "homes-v6", { ip: "2001:db8:0:700::/56" });
    await allocate("bakery", "shops", { ip: "100.64.128.5" });
    await cluster.nexus("backup", `${dir}/backup`); // a cluster without a backup has an alert
    tab = await open();
    await tab.signIn(reader);
  });

  afterEach(() => assert.deepEqual(faults.splice(0), []));

  after(async () => {
    await browser?.close();
    await cluster.kill();
    rmSync(dir, { recursive: true });
  });

  it("shows the nodes, segments and pools", async () => {
    await tab.sees("#state h2", HEALTHY);
    assert.deepEqual(await tab.poolIds(), ["homes", "homes-v6", "shops"]);
    await tab.sees("#pools tr:has-text('shops')", /1 of 32\D?765/);
    assert.ok(await tab.page.locator("#ring").isHidden());
    await tab.screenshot("overview");

    await tab.follow("Cluster");
    assert.equal(await tab.page.locator("#nodes li").count(), 3);
    assert.equal(await tab.page.getByRole("option", { name: /^Segment \d, leader n\d/ }).count(), 3);
    await tab.sees("#ring svg", /3 segments\s*3 pools/);
    await tab.sees("p.note:has-text('Thick arcs')", "thin arcs show the other voters");
    await tab.screenshot("cluster");
  });

  it("gives each view a URL, and follows the browser's history", async () => {
    const visitor = await shared.signedIn();
    await visitor.visit({ view: "pools", filter: "homes" });
    assert.deepEqual(await visitor.poolIds(), ["homes", "homes-v6"]);
    await visitor.follow("Cluster");
    assert.equal(new URL(visitor.page.url()).search, "?view=cluster");
    await visitor.sees("#tabs [aria-current]", "Cluster");
    await visitor.page.goBack();
    await visitor.sees("#tabs [aria-current]", "Pools");
    assert.match(await visitor.visit({ view: "constructor" }), /no such view/);
    await visitor.page.close();
  });

  it("rejects a wrong key, keeps the right one for the tab, and forgets it on sign-out", async () => {
    const visitor = await open("?find=bakery");
    await visitor.signIn(`nxk_${"0".repeat(64)}`);
    await visitor.sees("#signin [role=alert]", /key/);
    assert.doesNotMatch(await visitor.page.textContent("body"), /shops|100\.64/);
    await visitor.screenshot("wrong-key");

    await visitor.signIn(keys.reader);
    await visitor.sees("#identity", "noc (reader)");
    assert.match(await visitor.results(), /100\.64\.128\.5/, "the search in the URL survives the sign-in");
    await visitor.page.reload();
    await visitor.sees("#identity", "noc (reader)");
    const stored = JSON.stringify(await visitor.page.context().storageState());
    assert.ok(!`${visitor.page.url()} ${stored}`.includes(keys.reader), "the key is not in the URL, a cookie or localStorage");

    await visitor.page.getByRole("button", { name: "Sign out" }).click();
    await visitor.sees("#signin", "Sign in");
    assert.doesNotMatch(await visitor.page.textContent("body"), /bakery|shops/);
    assert.equal(await visitor.page.evaluate(() => sessionStorage.length), 0);
    await visitor.page.close();
  });

  it("limits a scoped key to its pools, and signs out when the key is revoked", async () => {
    const tenant = await open();
    await tenant.signIn(keys.tenant);
    await tenant.sees("#identity", "tenant (bng, limited to shops)");
    assert.deepEqual(await tenant.poolIds(), ["shops"]);
    assert.match(await tenant.search("jane@isp.example"), /Nothing matches/);
    assert.match(await tenant.search("100.64.0.7"), /No pool in the scope/);
    assert.match(await tenant.search("100.64.128.5"), /Allocated to bakery[^]*cannot read the history/);
    await tenant.follow("Overview");
    await allocate("outsider", "homes");
    await allocate("florist", "shops");
    await tenant.sees("#changes li", "florist");
    assert.doesNotMatch(await tenant.page.textContent("body"), /outsider|homes/);
    await tenant.screenshot("scoped");

    await cluster.nexus("key", "revoke", "tenant");
    await tenant.sees("#signin [role=alert]", "revoked");
    assert.doesNotMatch(await tenant.page.textContent("body"), /bakery|florist|shops/);
    await tenant.page.close();
  });

  it("offers a monitor key neither search nor live changes", async () => {
    const wall = await open();
    await wall.signIn(keys.monitor);
    await wall.sees("#changes", "the monitor role cannot use them");
    assert.deepEqual(await wall.poolIds(), ["homes", "homes-v6", "shops"]);
    assert.ok(await wall.page.locator("#find").isHidden());
    await wall.page.close();
  });

  it("finds a subscriber", async () => {
    const found = await tab.search("jane@isp.example");
    assert.match(found, /100\.64\.0\.7[^]*bng-1[^]*olt-3\/1\/4/);
    assert.match(found, /2001:db8:0:700::\/56/);
    await tab.screenshot("subscriber");
    assert.match(await tab.search("nobody"), /Nothing matches\. You can search for/);
  });

  it("finds the holder and the history of an address", async () => {
    await allocate("earlier", "homes", { ip: "100.64.0.99", gateway_id: "bng-2" });
    await release("earlier", "homes");
    assert.match(await tab.search("100.64.0.99"), /Allocation history[^]*earlier\s+bng-2\s+released/);
    await tab.screenshot("address");
    assert.match(await tab.search("192.0.2.1"), /No pool contains this address/);
    assert.match(await tab.search("100.64.0.7"), /leased[^]*jane@isp\.example/);

    assert.match(await tab.follow("jane@isp.example", "#found article"), /2001:db8:0:700::\/56/);
  });

  it("links a subscriber id that also occurs in a word of the explanation", async () => {
    const { ip } = await allocate("cat", "homes");
    await tab.search(ip);
    const link = tab.page.locator("#found article").getByRole("link", { name: "cat", exact: true });
    assert.match(await link.evaluate((button) => button.previousSibling.textContent), /allocated to $/);
  });

  it("finds a delegated prefix, an address inside it, and the pools in a wider prefix", async () => {
    assert.match(await tab.search("2001:db8:0:700::/56"), /jane@isp\.example/);
    assert.match(await tab.search("2001:db8:0:7ff::1"), /2001:db8:0:700::\/56[^]*jane@isp\.example/);
    assert.match(await tab.search("100.64.0.0/16"), /2 pools in this prefix: homes and shops/);
    await tab.page.locator("#found").getByRole("link", { name: "Show pools" }).click();
    assert.deepEqual(await tab.poolIds(), ["homes", "shops"]);
  });

  it("finds an address in a pool that is newer than its pool list", async () => {
    await cluster.api("POST", "pools", { id: "vpn", cidr: "10.9.0.0/24", space: "blue" });
    await allocate("branch", "vpn", { ip: "10.9.0.9" });
    assert.match(await tab.search("10.9.0.9"), /branch/);
  });

  it("lists changes as they happen", async () => {
    await tab.follow("Overview");
    const { ip } = await allocate("newcomer", "homes");
    await tab.sees("#changes li", new RegExp(`${ip}\\s*allocated to\\s*newcomer`));
    await release("newcomer", "homes");
    await tab.sees("#changes li:first-child", new RegExp(`${ip}\\s*freed from\\s*newcomer`));
    await tab.page.locator("#changes li:first-child").getByRole("button", { name: ip }).click();
    assert.match(await tab.results(), /Allocation history[^]*newcomer/);
  });

  it("shows markup in names as text, and fits long names on a phone", async () => {
    const subscriber = `</script>${markup("id")}${"W".repeat(150)}`;
    const id = encodeURIComponent(subscriber);
    const pool = `pool-${"W".repeat(150)}`;
    await cluster.api("POST", "pools", { id: pool, cidr: "10.8.0.0/29", metadata: { [markup("key")]: markup("value") } });
    await cluster.api("POST", `pools/${pool}/reservations`, { ip: "10.8.0.3", subscriber_id: subscriber });
    await cluster.api("PUT", `subscribers/${id}`, { name: markup("name"), service_plan: markup("plan"), status: markup("status") });
    await cluster.api("PUT", `subscribers/${id}/session`, { bng_id: markup("session") });
    await allocate(subscriber, pool, { gateway_id: markup("bng"), circuit_id: markup("circuit") });
    await tab.follow("Overview");
    for (const text of [subscriber, pool]) {
      await tab.sees("#changes li", text);
    }
    await tab.poll();
    await tab.sees("#pools", pool);
    await tab.assertIntact();

    const shownFields = new Map([["10.8.0.3", []], [subscriber, ["name", "plan", "status", "session"]]]);
    for (const [query, fields] of shownFields) {
      const found = await tab.search(query);
      for (const field of ["id", "bng", "circuit", ...fields]) {
        assert.ok(found.includes(markup(field)), `${field} is missing in: ${found}`);
      }
      await tab.screenshot(`markup-${fields.length}`);
      await tab.assertIntact();
    }
  });

  alertsSuite(shared);
  searchSuite(shared);
  historySuite(shared);
  usageSuite(shared);
  blocksSuite(shared);
  tablesSuite(shared);
  eventsSuite(shared);
  refreshSuite(shared);
  overdueTablesSuite(shared);

  it("reports a lost quorum, still searches, and recovers", async () => {
    await tab.follow("Overview");
    cluster.pauseMajority();
    try {
      await tab.sees("#state.bad h2", "n1 sees segments without a majority");
      await tab.sees("#state", /have no majority: this node is cut off, or these nodes are down: n2, n3/);
      await tab.sees("#state", /cannot allocate addresses\. Lookups still work/);
      assert.match(await tab.search("jane@isp.example"), /100\.64\.0\.7[^]*may be up to \d+ s old/);
      assert.match(await tab.search("100.64.0.7"), /jane@isp\.example[^]*Allocation history/);
      await tab.screenshot("no-quorum");
      for (const params of [{ view: "pool", id: "homes" }, { view: "bngs" }, { view: "history", ip: "100.64.0.7" }]) {
        assert.match(await tab.visit(params), /may be up to \d+ s old/);
      }
      assert.match(await tab.follow("Events"), /entries of n2 are missing[^]*Node n2 stopped responding/);
      await tab.screenshot("events-no-quorum");
    } finally {
      cluster.resumeMajority();
    }
    await tab.follow("Overview");
    await tab.sees("#state h2", HEALTHY);
    await allocate("latecomer", "homes");
    await tab.sees("#changes li", "latecomer");
  });

  it("puts a dead node before other critical alerts, and begins the Cluster tab with the nodes", async () => {
    await cluster.api("POST", "pools", { id: "booth", cidr: "10.99.0.0/31", all_addresses: true });
    await allocate("booth-1", "booth");
    await allocate("booth-2", "booth");
    await tab.follow("Overview");
    await tab.seesAfterPolling("#state.bad", "Pool booth is full");
    await cluster.kill([cluster.nodes[2]]);
    await tab.sees("#state.bad h2", "n3 is not responding");
    await tab.sees("#state li", "Pool booth is full");
    await tab.screenshot("dead-node");

    await tab.follow("Show cluster", "#state");
    assert.match(await tab.page.innerText("main"), /^n3 is not responding\s*Show details\s+Nodes\s+n1[^]*The last heartbeat arrived/);
    assert.doesNotMatch(await tab.page.innerText("main"), /booth is full/);
    await tab.assertIntact();
    await tab.screenshot("cluster-dead-node");
  });

  it("links to the same view on the other nodes when its own node stops", async () => {
    await cluster.kill([cluster.nodes[0]]);
    await tab.sees("#state.bad h2", "n1 is not responding");
    assert.match(await tab.search("bakery"), /did not respond/);
    assert.equal(await tab.page.getByRole("link", { name: "Open n2" }).getAttribute("href"), `${cluster.nodes[1].url}?find=bakery`);
    await tab.screenshot("node-down");
  });
});
