// Lists the pool groups and ISPs above the pool table, and shows one ISP.

import { el } from "./dom.js";
import { percent, plural, size, whole } from "./format.js";
import { section } from "./section.js";
import { get } from "./source.js";
import { reuseNote } from "./tables.js";
import { chip, command, facts, groupLink, heading, link, note, poolLink, table } from "./ui.js";

const FIRST_ROWS = 8;
const NAMES_SHOWN = 4;
const REFRESH_SECONDS = 30;

/** @typedef {import("./views.js").ViewContext} ViewContext */

/** @param {string} id */
export const ispLink = (id) => link({ view: "isp", id }, id);

/** @param {import("./ui.js").Content[]} parts */
export const commaSeparated = (parts) => parts.map((part, index) => [index > 0 && ", ", part]);

/** @returns {Promise<any[]>} */
export const loadGroups = async () => (await get("api/v1/groups")).groups;

/**
 * Resolves to no ISPs for a role that may not read them.
 *
 * @param {ViewContext} context
 * @returns {Promise<any[]>}
 */
export const loadIsps = async (context) => (context.identity.permissions.includes("read") ? (await get("api/v1/isps")).isps : []);

/**
 * Resolves to the pools of the model, which it reloads if the model lacks one of the given ids.
 *
 * @param {ViewContext} context
 * @param {string[]} ids
 * @returns {Promise<any[]>}
 */
export async function loadPools(context, ids) {
  await context.firstPolls;
  const known = new Set(context.model()?.pools?.map((/** @type {any} */ pool) => pool.id));
  if (known.size === 0 || !ids.every((id) => known.has(id))) {
    await context.reloadPools();
  }
  return context.model().pools;
}

/** @param {ViewContext} context */
export function poolsView(context) {
  if (context.params.get("filter")) {
    return null; // the link that set the filter is about the pool table
  }
  const all = context.params.get("all");
  const first = (/** @type {any[]} */ rows, /** @type {string} */ kind) => (all === kind ? rows : rows.slice(0, FIRST_ROWS));
  const more = (/** @type {any[]} */ rows, /** @type {string} */ kind) => all !== kind && rows.length > FIRST_ROWS
    && note(link({ view: "pools", all: kind }, `Show all ${whole(rows.length)}`));
  return el("div", { class: "panels" },
    section("Pool groups, fullest first", async () => {
      const groups = (await loadGroups()).sort((a, b) => b.addresses.used - a.addresses.used);
      return [table(first(groups, "groups"), [
        ["Group", (group) => [groupLink(group.id), note(plural(group.pools.length, "pool"))]],
        ...UTILIZATION_COLUMNS,
      ], "No pool groups exist. Run nexus group create to add one."), more(groups, "groups")];
    }, REFRESH_SECONDS),
    context.identity.permissions.includes("read") && section("ISPs", async () => {
      const [isps, groups] = await Promise.all([loadIsps(context), loadGroups()]);
      const groupIds = new Set(groups.map((group) => group.id));
      return [table(first(isps, "isps"), [
        ["ISP", (isp) => [ispLink(isp.id), isp.name && note(isp.name)]],
        ["Realm", (isp) => isp.realm],
        ["Pools and groups", (isp) => [
          commaSeparated(isp.pools.slice(0, NAMES_SHOWN).map((/** @type {string} */ id) => (groupIds.has(id) ? groupLink : poolLink)(id))),
          isp.pools.length > NAMES_SHOWN && ` and ${isp.pools.length - NAMES_SHOWN} more`,
        ]],
      ], "No ISPs exist. Run nexus isp set to add one."), more(isps, "isps")];
    }, REFRESH_SECONDS));
}

/** @type {[name: string, cell: (poolOrGroup: any) => import("./ui.js").Content, className?: string][]} */
const UTILIZATION_COLUMNS = [
  ["Used", ({ addresses: { used } }) => {
    const filled = el("i");
    filled.style.width = `${used * 100}%`;
    return [el("span", { class: "bar" }, filled), el("span", { class: "share" }, percent(used))];
  }, "use"],
  ["Leased", (each) => `${size(each.addresses.leased)} of ${size(each.size)}`, "number"],
  ["Withheld", (each) => size(each.addresses.withheld), "number"],
];

/** @param {any[]} members pools and pool groups, in order of preference */
export function memberTable(members) {
  return table(members, [
    ["Name", (each) => [
      (each.pools ? groupLink : poolLink)(each.id),
      each.state && each.state !== "ACTIVE" && chip(each.state.toLowerCase()),
      note(each.pools ? `group of ${plural(each.pools.length, "pool")}` : each.range ?? each.cidr),
      reuseNote(each.reuse),
    ]],
    ...UTILIZATION_COLUMNS,
  ]);
}

/** @param {ViewContext} context */
export function ispView(context) {
  const id = context.params.get("id");
  return !id ? note("The URL names no ISP.") : [heading("ISP", id), section("", async () => {
    const [isp, groups] = await Promise.all([get(`api/v1/isps/${encodeURIComponent(id)}`), loadGroups()]);
    const pools = await loadPools(context, isp.pools.filter((/** @type {string} */ name) => !groups.some((group) => group.id === name)));
    const byId = new Map([...pools, ...groups].map((each) => [each.id, each]));
    return [
      facts([
        ["Name", isp.name],
        ["Realm", isp.realm],
        ["DNS servers", isp.dns.join(", ")],
        ["Second line of a user name", isp.second_line],
        ["Login without all address families", isp.partial_login],
        ...Object.entries(isp.radius_attributes),
      ]),
      el("section", {}, el("h3", {}, "Pools and groups, in order of preference"),
        memberTable(isp.pools.map((/** @type {string} */ name) => byId.get(name)).filter(Boolean)),
        note("To give the ISP another pool or group, replace POOL:"),
        command(["nexus", "isp", "set", isp.id, `--pool=${[...isp.pools, "POOL"].join(",")}`, `--if-revision=${isp.revision}`])),
    ];
  }, REFRESH_SECONDS)];
}
