// Fills a node for the benchmark of the status page. `nexus import` loads most allocations. The others are RADIUS
// sessions: one for each BNG in each pool, because the cost of the BNG views grows with the number of those pairs.

import { execFile } from "node:child_process";
import { createWriteStream } from "node:fs";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { promisify } from "node:util";

const POOLS_PER_GROUP = 10;
const BNGS = 100;
const REFUSALS = 200;
const PAST_HOLDERS = 50;
const IN_FLIGHT = 64;
const LEASE_SECONDS = 86_400;
/** Each pool begins at a /20 of 10.0.0.0/8. */
const POOL_DISTANCE = 4096;

const address = (/** @type {number} */ n) => `10.${n >> 16}.${(n >> 8) & 255}.${n & 255}`;
const user = (/** @type {number} */ n) => `user${n}@isp.example`;
const mac = (/** @type {number} */ n) => `02:00:00:${n.toString(16).padStart(6, "0").match(/../g).join(":")}`;
const circuit = (/** @type {number} */ n) => `olt-${n >> 8} eth 1/${n & 255}`;

/**
 * Returns where the subscribers are. Subscriber n has an address in pool n % pools, and the subscribers of a pool take
 * turns at the BNGs. The subscribers with the highest numbers are the RADIUS sessions.
 *
 * @param {number} allocations
 * @param {number} pools
 */
function layout(allocations, pools) {
  const sessions = Math.min(BNGS * pools, Math.floor(allocations / 2));
  const bngNumber = (/** @type {number} */ n) => Math.floor(n / pools) % BNGS;
  return {
    sessions,
    imported: allocations - sessions,
    addressOf: (/** @type {number} */ n) => address((n % pools) * POOL_DISTANCE + 2 + Math.floor(n / pools)),
    bng: (/** @type {number} */ n) => `bng-${bngNumber(n)}`,
    bngAddress: (/** @type {number} */ n) => `192.0.2.${1 + bngNumber(n)}`,
  };
}

/**
 * Returns names from the data that the views can show.
 *
 * @param {number} allocations
 * @param {number} pools
 */
export function sampleOf(allocations, pools) {
  const { imported, addressOf, bng } = layout(allocations, pools);
  const middle = Math.floor(imported / 2);
  return { user: user(middle), mac: mac(middle), circuit: circuit(middle), address: addressOf(0), bng: bng(allocations - 1), pool: "pool-0", group: "group-0", isp: "isp" };
}

/**
 * Loads the data, unless the node has pools already. Rejects if the node then has another number of allocations.
 *
 * @param {{launcher: string, url: string, dir: string, allocations: number, pools: number}} settings
 */
export async function fill({ launcher, url, dir, allocations, pools }) {
  const api = client(url);
  if ((await api("GET", "pools")).pools.length === 0) {
    await load(api, launcher, dir, allocations, pools);
  }
  const found = (await api("GET", "pools")).pools;
  const loaded = found.reduce((sum, pool) => sum + pool.allocated, 0);
  if (loaded !== allocations || found.length !== pools) {
    throw new Error(`The node has ${loaded} allocations in ${found.length} pools instead of ${allocations} in ${pools}.`);
  }
}

/** @param {string} url */
function client(url) {
  /**
   * @param {string} method
   * @param {string} path below /api/v1/
   * @param {object} [body]
   * @param {number} [refusal] the expected status of a request that must fail
   */
  return async (method, path, body, refusal) => {
    const response = await fetch(`${url}api/v1/${path}`, { method, headers: { Accept: "application/json" }, body: body && JSON.stringify(body) });
    const text = await response.text();
    if (refusal ? response.status !== refusal : !response.ok) {
      throw new Error(`${method} ${path} returned ${response.status}: ${text}`);
    }
    return JSON.parse(text || "{}");
  };
}

/**
 * @param {ReturnType<typeof client>} api
 * @param {string} launcher
 * @param {string} dir for temporary files
 * @param {number} allocations
 * @param {number} pools
 */
async function load(api, launcher, dir, allocations, pools) {
  const { sessions, imported, addressOf, bng, bngAddress } = layout(allocations, pools);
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
    "User-Name": user(n), "NAS-Identifier": bng(n), "NAS-IP-Address": bngAddress(n),
    "Calling-Station-Id": mac(n), "ADSL-Agent-Circuit-Id": circuit(n), "Acct-Session-Id": `session-${n}`,
  });
  await repeat(sessions, (i) => api("POST", "radius/accounting",
    { ...login(imported + i), "Framed-IP-Address": addressOf(imported + i), "Acct-Status-Type": "Start" }));
  await repeat(REFUSALS, (i) => api("POST", "radius/access?pool_id=pool-0", { ...login(allocations + i), "reply:Framed-IP-Address": addressOf(0) }, 409));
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
