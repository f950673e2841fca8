// Fills a node for the benchmark of the status page. `nexus import` loads most allocations. Up to 2,000 are RADIUS
// sessions instead, because only those give the node BNGs to show.

import { execFile } from "node:child_process";
import { createWriteStream } from "node:fs";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { promisify } from "node:util";

const POOLS_PER_GROUP = 10;
const BNGS = 100;
const SESSIONS_MAX = 2000;
const REFUSALS = 200;
const PAST_HOLDERS = 50;
const IN_FLIGHT = 32;
const LEASE_SECONDS = 86_400;
/** Each pool begins at a /20 of 10.0.0.0/8. */
const POOL_DISTANCE = 4096;

const address = (/** @type {number} */ n) => `10.${n >> 16}.${(n >> 8) & 255}.${n & 255}`;
const user = (/** @type {number} */ n) => `user${n}@isp.example`;
const mac = (/** @type {number} */ n) => `02:00:00:${n.toString(16).padStart(6, "0").match(/../g).join(":")}`;
const circuit = (/** @type {number} */ n) => `olt-${n >> 8} eth 1/${n & 255}`;
const bng = (/** @type {number} */ n) => `bng-${n % BNGS}`;

/**
 * Loads the data, and resolves to names that the views can show.
 *
 * @param {{launcher: string, url: string, dir: string, allocations: number, pools: number}} settings
 */
export async function fill({ launcher, url, dir, allocations, pools }) {
  /**
   * @param {string} method
   * @param {string} path below /api/v1/
   * @param {object} [body]
   * @param {number} [refusal] the expected status of a request that must fail
   */
  async function api(method, path, body, refusal) {
    const response = await fetch(`${url}api/v1/${path}`, { method, headers: { Accept: "application/json" }, body: body && JSON.stringify(body) });
    const text = await response.text();
    if (refusal ? response.status !== refusal : !response.ok) {
      throw new Error(`${method} ${path} returned ${response.status}: ${text}`);
    }
    return JSON.parse(text || "{}");
  }

  // Subscriber n has an address in pool n % pools. The subscribers with the highest numbers are the RADIUS sessions.
  const sessions = Math.min(SESSIONS_MAX, Math.floor(allocations / 2));
  const imported = allocations - sessions;
  const addressOf = (/** @type {number} */ n) => address((n % pools) * POOL_DISTANCE + 2 + Math.floor(n / pools));
  const prefix = 32 - Math.ceil(Math.log2(Math.min(POOL_DISTANCE, (allocations / pools) * 1.25 + 8)));
  const groups = Math.ceil(pools / POOLS_PER_GROUP);

  await repeat(pools, (i) => api("POST", "pools",
    { id: `pool-${i}`, cidr: `${address(i * POOL_DISTANCE)}/${prefix}`, ttl: LEASE_SECONDS, hold_seconds: 0 }));
  await repeat(groups, (i) => api("POST", "groups", {
    id: `group-${i}`,
    pools: Array.from({ length: Math.min(POOLS_PER_GROUP, pools - i * POOLS_PER_GROUP) }, (_, j) => `pool-${i * POOLS_PER_GROUP + j}`),
  }));
  await api("PUT", "isps/isp", { realm: "isp.example", pools: Array.from({ length: Math.min(groups, 10) }, (_, i) => `group-${i}`) });
  for (let i = 0; i < PAST_HOLDERS; i++) {
    await api("POST", "allocations", { subscriber_id: `past-${i}`, pool_id: "pool-0", ip: addressOf(0) });
    await api("DELETE", `allocations/past-${i}`);
  }

  const file = join(dir, "leases.csv");
  await pipeline(function* rows() {
    const end = Math.floor(Date.now() / 1000) + LEASE_SECONDS;
    yield "subscriber_id,pool_id,ip,mac,gateway_id,circuit_id,expires_at\n";
    for (let pool = 0; pool < pools; pool++) {
      let lines = "";
      for (let n = pool; n < imported; n += pools) {
        lines += `${user(n)},pool-${pool},${addressOf(n)},${mac(n)},${bng(n)},${circuit(n)},${end + (n % 3600)}\n`;
      }
      yield lines;
    }
  }, createWriteStream(file));
  await promisify(execFile)(launcher, ["import", file, "--apply", "--receipts", join(dir, "receipts")], { maxBuffer: 1 << 26 });

  const login = (/** @type {number} */ n) => ({
    "User-Name": user(n), "NAS-Identifier": bng(n), "NAS-IP-Address": `192.0.2.${1 + (n % BNGS)}`,
    "Calling-Station-Id": mac(n), "ADSL-Agent-Circuit-Id": circuit(n), "Acct-Session-Id": `session-${n}`,
  });
  await repeat(sessions, async (i) => {
    const n = imported + i;
    const reply = await api("POST", `radius/access?pool_id=pool-${n % pools}`, login(n));
    const ip = reply["reply:Framed-IP-Address"].value[0];
    await api("POST", "radius/accounting", { ...login(n), "Framed-IP-Address": ip, "Acct-Status-Type": "Start" });
  });
  await repeat(REFUSALS, (i) => api("POST", "radius/access?pool_id=pool-0", { ...login(allocations + i), "reply:Framed-IP-Address": addressOf(0) }, 409));

  const loaded = (await api("GET", "pools")).pools.reduce((sum, pool) => sum + pool.allocated, 0);
  if (loaded !== allocations) {
    throw new Error(`The node has ${loaded} allocations instead of ${allocations}.`);
  }
  const middle = Math.floor(imported / 2);
  return { user: user(middle), mac: mac(middle), circuit: circuit(middle), address: addressOf(0), bng: bng(allocations - 1), pool: "pool-0", group: "group-0", isp: "isp" };
}

/**
 * Runs a task for each number below `count`, several at a time.
 *
 * @param {number} count
 * @param {(i: number) => Promise<unknown>} task
 */
async function repeat(count, task) {
  let next = 0;
  await Promise.all(Array.from({ length: IN_FLIGHT }, async () => {
    while (next < count) {
      await task(next++);
    }
  }));
}
