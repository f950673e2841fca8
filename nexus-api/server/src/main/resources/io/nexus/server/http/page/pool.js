// The views of a pool and of a pool group. &prefix= narrows them to a part of the addresses, and &list= to one list.

import { mapSection } from "./addressmap.js";
import { commaSeparated, ispLink, loadGroups, loadIsps, loadPools, memberTable } from "./catalogue.js";
import { el } from "./dom.js";
import { plural, span, whole } from "./format.js";
import { allocationsSection, blocksSection, reservationsSection, suspectsSection } from "./poollists.js";
import { refusalsSection } from "./refusals.js";
import { remedies } from "./remedies.js";
import { section } from "./section.js";
import { get } from "./source.js";
import { reuseSection } from "./tables.js";
import { facts, groupLink, heading, link, note, prose, time } from "./ui.js";
import { usageSection } from "./usage.js";

/** @typedef {import("./views.js").ViewContext} ViewContext */
/** @typedef {import("./ui.js").Content} Content */

/** All parts of the view load together, so that its counts, its map and its lists show the same moment. */
const REFRESH_SECONDS = 15;

/** @param {ViewContext} context */
export function poolView(context) {
  return view("Pool", context, (id) => get(`api/v1/pools/${encodeURIComponent(id)}`), (pool) => {
    const groups = loadGroups().then((all) => all.filter((group) => group.pools.includes(pool.id)));
    return {
      top: [lostWrites(pool), blockPause(pool), section("", async () => (await groups).map(groupRoom))],
      isInGroup: groups.then((found) => found.length > 0, () => false),
      settings: async () => [poolSettings(pool), await ispsOf([pool.id, ...(await groups).map((group) => group.id)], context)],
      remedies: async () => remedies([pool], (await groups)[0], await loadPools(context, [])),
    };
  });
}

/** @param {{learning?: {phase: string, summary: string}}} pool */
function lostWrites({ learning }) {
  return learning !== undefined
    && el("p", { class: learning.phase === "LEARNING" ? "bad" : "warn" }, prose(`This pool may have lost writes. ${learning.summary}`));
}

/** @param {any} pool */
function blockPause({ blocks_paused_until: until }) {
  return Date.parse(until) > Date.now()
    && el("p", { class: "warn" }, "This pool's blocks are paused until ", time(until), ". Until then, every session needs a host route.");
}

/** @param {{id: string, addresses: import("./states.js").Counts}} group a group that contains the shown pool */
function groupRoom({ id, addresses }) {
  return addresses.used >= 1 ? el("p", { class: "bad" }, "The group ", groupLink(id), " is full.")
    : el("p", {}, "When this pool is full, the group ", groupLink(id),
      ` allocates from its other pools. The group has ${plural(addresses.free, "free address", "free addresses")}.`);
}

/** @param {ViewContext} context */
export function groupView(context) {
  return view("Pool group", context, (id) => get(`api/v1/groups/${encodeURIComponent(id)}`), (group) => {
    const all = loadPools(context, group.pools);
    const members = all.then((pools) => group.pools.flatMap((/** @type {string} */ id) => pools.filter((pool) => pool.id === id)));
    return {
      settings: async () => [
        note(`The group allocates from the first of these pools that has room. They are in the address space ${group.space}.`),
        memberTable(await members),
        await ispsOf([group.id], context),
      ],
      remedies: async () => (await members).length > 0 && remedies(await members, group, await all),
    };
  });
}

/**
 * @param {"Pool" | "Pool group"} kind
 * @param {ViewContext} context
 * @param {(id: string) => Promise<any>} load fails if the pool or group does not exist, so that the view says so only once
 * @param {(loaded: any) => {top?: Content, isInGroup?: Promise<boolean>, settings: () => Promise<Content>, remedies: () => Promise<Content>}} describe
 */
function view(kind, context, load, describe) {
  const { params } = context;
  const id = params.get("id");
  if (!id) {
    return note(`The URL names no ${kind.toLowerCase()}.`);
  }
  const prefix = params.get("prefix") ?? "";
  const mayRead = context.identity.permissions.includes("read");
  const isPart = mayRead && Boolean(prefix || params.has("list"));
  const body = section("", async () => {
    const loaded = await load(id);
    const hasBlocks = loaded.block_length > 0;
    const map = () => !params.has("list") && mapSection({ view: params.get("view") ?? "", id, prefix }, hasBlocks);
    const lists = () => [
      hasBlocks && blocksSection(id, params),
      allocationsSection(id, params),
      kind === "Pool" && reservationsSection(id, params),
      params.has("list") && suspectsSection(id, params),
    ];
    if (isPart) {
      return [map(), lists()];
    }
    const parts = describe(loaded);
    return [
      parts.top,
      usageSection(id, parts.isInGroup ?? false),
      reuseSection(loaded.reuse),
      mayRead ? map() : note("The map and the lists need the reader role."),
      el("div", { class: "panels" }, section("Settings", parts.settings), section("Make room", parts.remedies)),
      refusalsSection({ pool: id }, context),
      mayRead && lists(),
    ];
  }, REFRESH_SECONDS);
  body.classList.add("pool-view");
  return [heading(kind, isPart ? [link({ view: params.get("view") ?? "", id }, id), prefix && ` · ${prefix}`] : id), body];
}

/**
 * @param {string[]} ids pools and pool groups
 * @param {ViewContext} context
 */
async function ispsOf(ids, context) {
  const isps = (await loadIsps(context)).filter((isp) => ids.some((id) => isp.pools.includes(id)));
  return facts([["ISPs", commaSeparated(isps.map((isp) => ispLink(isp.id)))]]);
}

/** @param {any} pool */
function poolSettings(pool) {
  const duration = (/** @type {number} */ seconds) => (seconds > 0 ? span(seconds) : "none");
  const { shrinking } = pool;
  return facts([
    ["Addresses", `${pool.range ?? pool.cidr}${pool.cidr.includes(":") ? `, allocates /${pool.prefix}` : ""}`],
    ["State", pool.state.toLowerCase()],
    ["Shrinking to", shrinking && [`${shrinking.range ?? shrinking.cidr}, with ${plural(shrinking.allocated, "allocation")} outside`,
      shrinking.last_ends_at && [" until ", time(shrinking.last_ends_at)]]],
    ["Address space", pool.space],
    ["Block length", pool.block_length && `/${pool.block_length}, ${plural(pool.bound_blocks, "bound block")}`],
    ["Host routes", pool.block_length && `${whole(pool.outside_blocks)} for leases outside their BNG's blocks`],
    ["Default gateway", pool.gateway],
    ["DNS servers", pool.dns?.join(", ")],
    ["Excluded", pool.exclusions?.join(", ")],
    ["Lease time", pool.ttl ? span(pool.ttl) : "permanent"],
    ["Selection policy", pool.policy],
    ["Hold", `${duration(pool.hold_seconds)}, ${pool.hold_policy}`],
    ["Quarantine", duration(pool.quarantine_seconds)],
    ["Allocations per subscriber", pool.subscriber_limit > 0 && `at most ${pool.subscriber_limit}`],
    ["Thresholds", pool.thresholds?.map((/** @type {number} */ each) => `${each} %`).join(", ")],
    ["RADIUS attribute", pool.radius_attribute],
    ["Address history", duration(pool.history_seconds)],
    ["Segment", `${pool.segment}${pool.node ? `, only on ${pool.node}` : ""}`],
    ...Object.entries(pool.metadata ?? {}),
  ]);
}
