// Tests how the page shows a RADIUS BNG that sends regular session tables.

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, it } from "node:test";

/** @param {any} shared see page.test.mjs */
export function tablesSuite({ cluster, dir, signedIn }) {
  describe("session tables", () => {
    /** @type {import("./browser.mjs").Tab} */
    let tab;

    before(async () => {
      await cluster.api("POST", "pools", { id: "ely", cidr: "10.87.0.0/24", ttl: 3600 });
      await cluster.api("POST", "groups", { id: "fens", pools: ["ely"] });
      await cluster.api("POST", "radius/accounting", {
        "User-Name": "ely-ann", "Acct-Session-Id": "e1", "NAS-Identifier": "bng-ely", "Acct-Status-Type": "Start", "Framed-IP-Address": "10.87.0.6",
      });
      const table = join(dir, "table.txt");
      writeFileSync(table, "ely-ann 10.87.0.6\n");
      await cluster.nexus("bng", "sync", "bng-ely", "--apply", "--complete", "--every=10s", "--pool=ely", `--file=${table}`, "--as-of=1s");
      tab = await signedIn();
    });

    after(() => tab?.page.close());

    it("shows the opt-in at the BNG, and the promise at its pool and their group, as the command line does", async () => {
      const [pool, bng] = await Promise.all([cluster.nexus("pool", "show", "ely"), cluster.nexus("bng", "show", "bng-ely")]);
      const promise = /^reuse +(.*)$/m.exec(pool)[1];
      assert.match(bng, /opted in +yes/);

      assert.match(await tab.visit({ view: "bng", id: "bng-ely" }), /RADIUS, sends session tables[^]*Session tables[^]*bng-ely\s+yes\s+10 s/);
      const shown = await tab.visit({ view: "pool", id: "ely" });
      assert.ok(shown.includes(promise), shown);
      await tab.sees(".reuse tr", /bng-ely\s*10 s/);
      await tab.assertIntact();
      await tab.screenshot("pool-tables");
      assert.ok((await tab.visit({ view: "group", id: "fens" })).includes(promise));
      await tab.assertIntact();
      await tab.screenshot("group-tables");
    });
  });
}

/**
 * Continues {@link tablesSuite}. Other tests run in between, because the tables take half a minute to become overdue.
 *
 * @param {any} shared see page.test.mjs
 */
export function overdueTablesSuite({ cluster, signedIn }) {
  it("warns at the BNG and in the list once the alert says that the tables are overdue", async () => {
    const tab = await signedIn();
    const alert = "#state li:has(a[href='?view=bng&id=bng-ely'])";
    await tab.sees(alert, "table");
    assert.doesNotMatch(await tab.page.innerText("#state"), /`|\dT\d\d:/);
    await tab.screenshot("alert-tables");
    assert.match(await tab.follow("Show BNG", alert), /State\s+table overdue[^]*session tables are overdue/);
    await tab.assertIntact();
    await tab.screenshot("bng-tables");
    assert.match(await tab.follow("BNGs", "#tabs"), /bng-ely\s+table overdue/);
    assert.match(await cluster.nexus("bng", "list"), /warning: the session tables of bng-ely.* are overdue/);
    await tab.page.close();
    await cluster.nexus("bng", "opt-out", "bng-ely", "--pool=ely");
  });
}
