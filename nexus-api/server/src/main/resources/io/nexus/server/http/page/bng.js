// The view of one BNG, which RADIUS packets name, or of one gateway id that an API client has used.

import { bngBlocksSection } from "./blocks.js";
import { addressOf, interval, isOnApi, kindOf, labelOf, lastReport, REFRESH_SECONDS, stateChip, syncSection } from "./bngs.js";
import { commaSeparated } from "./catalogue.js";
import { el } from "./dom.js";
import { whole } from "./format.js";
import { href } from "./navigation.js";
import { address } from "./poollists.js";
import { refusalsSection } from "./refusals.js";
import { section } from "./section.js";
import { conflictTable, describe, dropTable, unreachable } from "./shadow.js";
import { get } from "./source.js";
import { staleness } from "./staleness.js";
import { bngTablesSection } from "./tables.js";
import { bngLink, chip, command, facts, findLink, heading, link, note, operand, poolLink, table, time } from "./ui.js";

/** @typedef {import("./bngs.js").Bng} Bng */
/** @typedef {import("./views.js").ViewContext} ViewContext */
/** @typedef {{subscriber_id: string, ip: string, prefix: number, pool_id: string, circuit_id?: string, expires_at?: string}} Allocation */

const PAGE_ROWS = 25;
const FIRST_POOLS = 50;
/** No index lists a BNG's allocations. Each request scans a bounded number of rows, and so does one page of this view. */
const REQUESTS_PER_PAGE = 4;

/** @param {ViewContext} context */
export function bngView(context) {
  // Reports and sessions name a BNG as in "bng-1 (192.0.2.1)".
  const id = context.params.get("id")?.replace(/ \([\da-f]*[.:][\da-f.:]+\)$/, "");
  if (!id) {
    return note(["This BNG has no name or address. See the ", link({ view: "bngs" }, "list of BNGs"), "."]);
  }
  return [heading("BNG", id), section(null, async () => {
    /** @type {{bngs: Bng[], tables: import("./tables.js").BngTables[], as_of: import("./staleness.js").AsOf}} */
    const { bngs, tables, as_of: asOf } = await get(`api/v1/bngs?name_or_address=${encodeURIComponent(id)}`);
    // Leases and refusals name a BNG by its NAS-Identifier, even if the URL has its address.
    const gateway = bngs.length === 1 ? labelOf(bngs[0].identities[0]) : id;
    // The RADIUS report has nothing on a BNG that uses only the API, and a limited credential may not read it.
    const showsTraffic = !bngs.every(isOnApi) && !context.identity.scope;
    return [
      staleness(asOf),
      bngs.length === 0 ? await similarNames(id) : statuses(id, bngs, context.params.get("all") === "pools"),
      bngTablesSection(tables),
      showsTraffic && section("Conflicts and dropped packets of the last day", () => traffic(bngs)),
      !showsTraffic && bngs.some((bng) => bng.conflicts > 0)
        && note(["The ", link({ view: "alerts" }, "alerts"), " list the current conflicts."]),
      refusalsSection({ bng: gateway }, context),
      bngBlocksSection(gateway),
      section("Allocations", () => allocations(gateway, bngs, context)),
    ];
  }, REFRESH_SECONDS)];
}

/**
 * Says that no BNG has this name, and suggests those whose names contain it in any case.
 *
 * @param {string} id
 */
async function similarNames(id) {
  /** @type {{matches: import("./find.js").Match[]}} */
  const { matches } = await get(`api/v1/search?q=${encodeURIComponent(id)}`);
  const similar = matches.filter((match) => match.kind === "BNG" && match.id !== id).map((match) => bngLink(match.id));
  return el("p", {}, "No BNG with this name or address has a session.", similar.length > 0 && [" Did you mean ", commaSeparated(similar), "?"]);
}

/**
 * @param {string} id
 * @param {Bng[]} bngs
 * @param {boolean} showsAllPools
 */
function statuses(id, bngs, showsAllPools) {
  return [
    bngs.length > 1 && el("p", { class: "warn" }, `${bngs.length} BNGs share this name or address.`),
    bngs.map((bng) => status(id, bng, bngs.length > 1, showsAllPools)),
    el("p", {}, command(["nexus", "bng", "show", ...operand(id)])),
  ];
}

/** @param {string} text */
const fault = (text) => el("p", { class: "warn" }, `${text} The `, link({ view: "alerts" }, "alerts"), " have the remedy.");

/** @param {string} gateway */
const release = (gateway) => command(["nexus", "release", `--all-of-bng=${gateway}`, "--if-silent"]);

/**
 * @param {string} id
 * @param {Bng} bng
 * @param {boolean} isShared whether the id also selects other BNGs
 * @param {boolean} showsAllPools
 */
function status(id, bng, isShared, showsAllPools) {
  const isCut = !showsAllPools && bng.pools.length > FIRST_POOLS;
  const pools = isCut ? [...bng.pools].sort((a, b) => b.leases - a.leases).slice(0, FIRST_POOLS) : bng.pools;
  const [first] = bng.identities;
  // A release by name covers every BNG of that name, so it needs the name to be this BNG's alone.
  const releasedBy = first.name === id && !isShared ? id : addressOf(first) || first.name;
  const usesRadius = !isOnApi(bng);
  /** @type {[string, (pool: Bng["pools"][number]) => import("./ui.js").Content, string][]} */
  const kindColumns = usesRadius
    ? [["Expected", (pool) => interval(pool.requested_interval_seconds), "number"], ["Observed", (pool) => interval(pool.observed_interval_seconds), "number"]]
    : bng.synchronizes
      ? [["Kept without a lease", (pool) => whole(pool.kept), "number"]]
      : [["Renewals due", (pool) => interval(pool.requested_interval_seconds), "number"]];
  return [
    facts([
      ["Kind", kindOf(bng)],
      ["State", stateChip(bng)],
      [usesRadius ? "Last packet" : "Last call", lastReport(bng)],
      ["Sessions", usesRadius && `about ${whole(bng.sessions)}`],
      ["Leases", whole(bng.leases)],
      [usesRadius ? "Accounting packets with a conflict" : "Conflicts", whole(bng.conflicts)],
      ["Expected interval", usesRadius && interval(bng.requested_interval_seconds)],
      ["Observed interval", usesRadius && interval(bng.observed_interval_seconds)],
      ["Unmeasured sessions", usesRadius && bng.unmeasured_sessions > 0 && `${whole(bng.unmeasured_sessions)}, which silence does not end`],
      ["Inference disproved", bng.disproved_ms > 0 && time(bng.disproved_ms)],
      ["Known as", usesRadius && bng.identities.map((identity) => el("div", {}, describe(identity), identity.source && ` from ${identity.source}`))],
    ]),
    bng.state === "SILENT" && el("p", { class: "warn" }, !usesRadius
      ? `This BNG is silent, so ${bng.synchronizes ? "it keeps its addresses" : "its leases expire at their deadlines, and their addresses then become suspect"}. If it is running, repair its connection to the API. `
      : "This BNG is silent, so it keeps its leases. If it is running, repair its accounting. ",
      releasedBy && ["Release its leases only if its sessions have ended, because this also frees addresses that are in use: ", release(releasedBy)]),
    bng.state === "NO_INTERIM_UPDATES" && el("p", { class: "warn" }, "This BNG's leases cannot expire. Enable its interim accounting at the expected interval."),
    bng.interval_too_long && el("p", { class: "warn" }, "This BNG's leases expire late. Shorten its interim interval, or raise the pool's ttl."),
    bng.sync.duplicate_id && el("p", { class: "warn" }, "Two processes call under this id, so neither one's table frees an address."),
    bng.duplicate_id_pools.length > 0 && fault(`Keys with different scopes use this id in ${bng.duplicate_id_pools.join(", ")}.`),
    bng.pools_without_calls.length > 0 && fault(`This BNG's calls no longer reach its addresses in ${bng.pools_without_calls.join(", ")}.`),
    bng.sync.unplaced_served > 0 && fault("Its last table has sessions that no pool has taken, in ranges that Nexus has served."),
    bng.sync.overdue_since_ms > 0 && fault("This BNG calls, but its session table is overdue."),
    bng.tables === "OVERDUE" && fault("This BNG's session tables are overdue, so the pools that it has used reuse no addresses."),
    bng.tables === "FAILING" && fault("No session table of this BNG has been accepted, so it is not opted in."),
    syncSection([bng]),
    bng.sync.unplaced_ranges.length > 0 && note(`The unplaced sessions lie in ${bng.sync.unplaced_ranges.join(", ")}.`),
    bng.sync.last_call_ms > 0 && el("p", {}, command(["nexus", "bng", "request-table", ...operand(labelOf(first))])),
    bng.paths.length > 0 && el("section", {}, el("h3", {}, "Paths"), table(bng.paths, [
      ["Node or server", (path) => path.name],
      ["State", (path) => (path.silent ? chip("silent", "warn") : chip("reporting", "good"))],
      ["Sessions", (path) => whole(path.sessions), "number"],
      ["Last packet", (path) => time(path.last_report_ms)],
    ])),
    el("section", { class: "long" }, el("h3", {}, "Pools"), table(pools, [
      ["Pool", (pool) => poolLink(pool.pool_id)],
      ["Leases", (pool) => link({ view: "bng", id, pool: pool.pool_id }, whole(pool.leases)), "number"],
      ["Conflicts", (pool) => pool.conflicts > 0 && whole(pool.conflicts), "number"],
      [usesRadius ? "Last packet" : "Last call", lastReport],
      ...kindColumns,
    ])),
    isCut && note([`These ${FIRST_POOLS} pools have the most leases. `, link({ view: "bng", id, all: "pools" }, `Show all ${whole(bng.pools.length)}`)]),
  ];
}

/** @param {Bng[]} bngs */
async function traffic(bngs) {
  /** @type {import("./shadow.js").Report} */
  const report = await get("api/v1/radius/report?since=1d");
  const identities = bngs.flatMap((bng) => bng.identities);
  // A packet may carry fewer attributes than the BNG's leases know.
  const known = new Set(identities.flatMap((identity) => [describe(identity), identity.name, identity.ipv4, identity.ipv6]).filter(Boolean));
  const senders = report.senders.filter((sender) => identities.some((identity) => identity.source === sender.address));
  return [
    unreachable(report),
    conflictTable(report.conflicts.filter((conflict) => known.has(conflict.holder.bng) || known.has(conflict.reporter.bng))),
    dropTable(senders),
  ];
}

/**
 * @param {string} gateway
 * @param {Bng[]} bngs
 * @param {ViewContext} context
 */
async function allocations(gateway, bngs, { params }) {
  const id = params.get("id") ?? "";
  const pools = bngs.flatMap((bng) => bng.pools).sort((a, b) => b.leases - a.leases);
  const pool = params.get("pool") ?? pools[0]?.pool_id;
  /** @type {Allocation[]} */
  const rows = [];
  let token = params.get("page") ?? "";
  for (let requests = 0; requests < REQUESTS_PER_PAGE && rows.length < PAGE_ROWS && (requests === 0 || token); requests++) {
    const query = href({ gateway_id: gateway, pool_id: pool, page_size: String(PAGE_ROWS - rows.length), page_token: token });
    const page = await get(`api/v1/allocations?${query.slice(1)}`);
    rows.push(...page.allocations);
    token = page.next_page_token;
  }
  return [
    pool && note(["In pool ", poolLink(pool), ".", pools.length > 1 && " For another pool, select its number of leases above."]),
    table(rows, [
      ["Address", (row) => findLink(address(row.ip, row.prefix))],
      ["Subscriber", (row) => findLink(row.subscriber_id)],
      ["Pool", (row) => poolLink(row.pool_id)],
      ["Circuit", (row) => row.circuit_id],
      ["Expires", (row) => row.expires_at && time(row.expires_at)],
    ], token ? "The part that was scanned has none." : "None."),
    // A mistyped name has no allocations, and must not come with a command that the operator then corrects and runs.
    bngs.length === 0 && rows.length > 0 && el("p", {},
      "If the gateway with this id has lost its sessions, release all its allocations. This also frees addresses that are in use: ",
      command(["nexus", "release", `--all-of-bng=${gateway}`])),
    token && el("p", {}, link({ view: "bng", id, pool, page: token }, "Next page")),
    el("p", {}, command(["nexus", "allocations", `--bng=${gateway}`, ...(pool ? [`--pool=${pool}`] : [])])),
  ];
}
