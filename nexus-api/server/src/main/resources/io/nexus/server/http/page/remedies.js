// Shows the commands that give a pool or pool group more room.

import { overlap, owned, parse } from "./address.js";
import { el } from "./dom.js";
import { command } from "./ui.js";

/** A pool has at most 2^32 addresses or prefixes. */
const UNIT_BITS_MAX = 32;
const POOLS_SHOWN = 3;

/**
 * @param {any[]} pools the pool, or the pools of the group
 * @param {any} group the group that a new pool should join, or undefined
 * @param {any[]} allPools
 */
export function remedies(pools, group, allPools) {
  const last = pools[pools.length - 1];
  const base = group?.id ?? last.id;
  const ids = new Set(allPools.map((pool) => pool.id));
  let number = (group?.pools.length ?? 1) + 1;
  while (ids.has(`${base}-${number}`)) {
    number++;
  }
  const newId = `${base}-${number}`;
  const update = (/** @type {any} */ pool, /** @type {string[]} */ ...options) => command(["nexus", "pool", "update", pool.id, ...options]);
  const some = (/** @type {(pool: any) => unknown} */ filter) => pools.filter(filter).slice(-POOLS_SHOWN);

  /** @type {[string, HTMLElement[]][]} */
  const entries = [
    ["Grow the pool, if the wider prefix is yours and is routed to its BNGs:",
      some((pool) => !pool.draining && doubled(pool, allPools)).map((pool) => update(pool, `--cidr=${doubled(pool, allPools)}`))],
    ["Widen the range. Replace FIRST-LAST with a range that contains the present one:",
      some((pool) => !pool.draining && pool.range).map((pool) => update(pool, "--range=FIRST-LAST"))],
    [group ? "Add a pool to the group. Replace CIDR with unused addresses:"
      : "Overflow into a second pool. Replace CIDR with unused addresses, and then use the group in place of this pool:", [
      command(["nexus", "pool", "create", newId, "--cidr=CIDR", ...likeOptions(last)]),
      command(group ? ["nexus", "group", "update", group.id, ...group.pools, newId, `--if-revision=${group.revision}`]
        : ["nexus", "group", "create", `${last.id}-group`, last.id, newId]),
    ]],
    // A soft hold gives way when the pool is otherwise full, so a shorter one would gain nothing.
    ["Shorten the strict hold of addresses that are released from now on:",
      some((pool) => pool.hold_policy === "strict" && pool.hold_seconds > 0).map((pool) => update(pool, `--hold=${Math.floor(pool.hold_seconds / 4)}`))],
    ["Shorten the quarantine of addresses that are released from now on:",
      some((pool) => pool.quarantine_seconds > 0).map((pool) => update(pool, `--quarantine=${Math.floor(pool.quarantine_seconds / 4)}`))],
    ["Allocate from the draining pool again:", some((pool) => pool.draining).map((pool) => update(pool, "--no-drain"))],
  ];
  return el("ul", { class: "remedies" }, entries.filter(([, commands]) => commands.length > 0)
    .map(([text, commands]) => el("li", {}, text, commands.map((each) => el("div", {}, each)))));
}

/**
 * Returns the options that make a new pool serve the same subscribers as this one.
 *
 * @param {any} pool
 */
function likeOptions(pool) {
  return [
    pool.cidr.includes(":") && `--prefix-length=${pool.prefix}`,
    pool.block_length && `--block-length=${pool.block_length}`,
    pool.space !== "default" && `--space=${pool.space}`,
    pool.ttl && `--ttl=${pool.ttl}`,
    pool.dns && `--dns=${pool.dns.join(",")}`,
    pool.all_addresses && "--all-addresses",
    pool.radius_attribute && `--radius-attribute=${pool.radius_attribute}`,
  ].filter(Boolean);
}

/**
 * Returns the CIDR of twice the pool's size, or "" if the pool cannot grow to it. For example, 10.0.1.0/24 gives 10.0.0.0/23.
 *
 * @param {any} pool
 * @param {any[]} allPools
 */
function doubled(pool, allPools) {
  const [address, length] = pool.cidr.split("/");
  const wider = parse(`${address}/${length - 1}`);
  if (pool.range || pool.shrinking || wider === null || pool.prefix - wider.length > UNIT_BITS_MAX
    || allPools.some((other) => other.id !== pool.id && other.space === pool.space && overlap(owned(other), wider))) {
    return "";
  }
  const [width, radix, separator] = wider.bits === 32 ? [8, 10, "."] : [16, 16, ":"];
  const groups = Array.from({ length: wider.bits / width },
    (_, index) => BigInt.asUintN(width, wider.from >> BigInt(wider.bits - width * (index + 1))).toString(radix));
  return `${groups.join(separator).replace(/(:0){2,}$/, "::")}/${wider.length}`;
}
