// Tests how the views of a pool and of a BNG show blocks.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { markup } from "./browser.mjs";

/** @param {any} shared see page.test.mjs */
export function blocksSuite({ cluster, allocate, signedIn }) {
  describe("blocks", () => {
    it("shows the blocks of a pool and of a BNG, and a pause", async () => {
      const other = markup("g");
      await cluster.api("POST", "pools", { id: "quay", cidr: "10.90.0.0/22", all_addresses: true, block_length: 26 });
      await cluster.api("POST", "pools", { id: "quay6", cidr: "2001:db8:9000::/40", prefix: 56 });
      await allocate("quay-ann", "quay", { gateway_id: "quay-bng" });
      await allocate("quay-bob", "quay", { gateway_id: other });
      await allocate("quay-server", "quay", { gateway_id: other, ip: "10.90.0.9" });
      await allocate("quay-ann", "quay6", { gateway_id: "quay-bng" });
      const tab = await signedIn();
      try {
        const pool = await tab.visit({ view: "pool", id: "quay" });
        assert.match(pool, /Block length\s+\/26[^]*Host routes\s+1\b[^]*--block-length=26/);
        assert.match(pool, /10\.90\.0\.0\/26\s+quay-bng\s+bound\s+1\s+1/);
        const labels = await tab.page.locator(".map a").evaluateAll((/** @type {Element[]} */ cells) => cells.map((cell) => cell.ariaLabel));
        const bngOf = (/** @type {string} */ address) => labels.find((/** @type {string} */ label) => label.startsWith(`${address}/`)).split("; bound to ")[1];
        assert.deepEqual(["10.90.0.0", "10.90.0.64", "10.90.0.128"].map(bngOf), ["quay-bng", other, undefined]);
        await tab.assertIntact();
        await tab.screenshot("pool-blocks");

        assert.match(await tab.visit({ view: "bng", id: "quay-bng" }), /Blocks[^]*10\.90\.0\.0\/26\s+quay\s+bound/);
        assert.match(await tab.visit({ view: "bng", id: "quay-bng", pool: "quay6" }), /2001:db8:90[\da-f:]+\/56/);

        await cluster.api("POST", "pools/quay/blocks/release", { all: true });
        assert.match(await tab.visit({ view: "pool", id: "quay" }), /blocks are paused until[^]*10\.90\.0\.0\/26\s+–\s+resting/);
      } finally {
        await tab.page.close();
      }
    });
  });
}
