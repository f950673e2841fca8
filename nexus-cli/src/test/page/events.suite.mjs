// Tests the events view, its overview panel and the list of refused logins.

import assert from "node:assert/strict";
import { it } from "node:test";
import { markup } from "./browser.mjs";

/** @param {any} shared see page.test.mjs */
export function eventsSuite({ cluster, allocate, release, keys, signedIn }) {
  const hostile = markup("late");

  it("lists what happened, once for all nodes, and filters it by kind", async () => {
    await cluster.api("POST", "pools", { id: "night", cidr: "100.70.0.0/31", all_addresses: true, thresholds: [90] });
    await allocate("owl", "night");
    await allocate("bat", "night");
    const tab = await signedIn();
    await tab.sees(".recent", "Pool night reached 90 %");

    const text = await tab.follow("All events and refused logins");
    assert.equal(text.match(/Pool night reached/g).length, 1);
    assert.match(text, /Node n3 started/);

    await tab.page.getByLabel("Kind").selectOption("Nodes");
    await tab.page.getByRole("button", { name: "Show", exact: true }).press("Enter");
    assert.doesNotMatch(await tab.results(), /night/);
    assert.equal(new URL(tab.page.url()).search, "?view=events&kind=node&since=24h");
    assert.match(await cluster.nexus("events", "--since=24h", "--kind=threshold_exceeded"), /Pool night reached 90 %/);
    await tab.page.close();
  });

  it("shows why logins were refused, with a command that works, and only to the pool's tenant", async () => {
    for (const subscriber of [hostile, "moth", "moth"]) {
      await assert.rejects(allocate(subscriber, "night", { gateway_id: "bng-night" }), /POOL_EXHAUSTED/);
    }
    const tab = await signedIn();
    const text = await tab.visit({ view: "events" });
    assert.match(text, /2 times since[^]*moth[^]*bng-night[^]*POOL_EXHAUSTED[^]*nexus pool show night/);
    assert.ok(text.includes(hostile));
    await tab.assertIntact();
    await tab.screenshot("events");
    await tab.page.close();

    const [shown, listed] = await Promise.all([
      cluster.nexus("pool", "show", "night"),
      cluster.nexus("refusals", "--subscriber=moth", "--output=json"),
    ]);
    assert.match(shown, /100\.70\.0\.0/);
    assert.deepEqual(JSON.parse(listed), await cluster.api("GET", "refusals?subscriber=moth"));
    const tenant = await signedIn(keys.shopsReader);
    assert.doesNotMatch(await tenant.visit({ view: "events" }), /night|moth/);
    await tenant.page.close();

    await release("owl", "night"); // a full pool would change the headline of later tests
    await release("bat", "night");
    await cluster.api("DELETE", "pools/night");
  });
}
