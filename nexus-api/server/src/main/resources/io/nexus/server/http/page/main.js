// The page: asks its node for the cluster, the pools and what went on, and shows each answer with its age.

import { activity } from "./activity.js";
import { drawFindings, write } from "./alerts.js";
import { el, keep, mark, say } from "./dom.js";
import { clock, span } from "./format.js";
import { health } from "./health.js";
import { cluster, isUp } from "./model.js";
import { go } from "./navigation.js";
import { nodes, pageOf } from "./nodes.js";
import { pools } from "./pools.js";
import { ring } from "./ring.js";
import { signIn } from "./signin.js";
import { get, poll } from "./source.js";
import { tail } from "./tail.js";
import { startViews } from "./views.js";

const STATUS_SECONDS = 2;
/** Keeps the status current over a slow link and on a busy node, when an operator needs it most. */
const STATUS_SECONDS_MAX = 4;
const POOLS_SECONDS = 10;
const GROUPS_SECONDS = 30;
const ALERTS_SECONDS = 5;
const ALERTS_SECONDS_MAX = 10;
const ACTIVITY_SECONDS = 10;
const SILENT_MILLIS = 5000;

const identity = await signIn();
const mayRead = identity.permissions.includes("read");
const part = (id) => document.getElementById(id);
const state = part("state");
let status = null;
let poolList = null;
let alerts = null;
let busy = new Map();
let groupsByPool = new Map();
let model = null;

const showPools = (filter) => go({ view: "pools", filter });
const table = pools(part("pools"), Boolean(identity.scope));
const drawRing = ring(part("ring"), showPools);
const drawNodes = nodes(part("nodes"));
const drawActivity = identity.scope ? () => {} : activity(part("activity"));
part("find").hidden = !mayRead;
say(part("zone"), `The page shows times in ${Intl.DateTimeFormat().resolvedOptions().timeZone} unless it names another zone.`);
part("limited").hidden = !identity.scope;

function draw() {
  if (status === null) {
    return;
  }
  model = cluster(status, poolList, busy, alerts, groupsByPool);
  drawState();
  part("cluster").hidden = status.cluster_id === "";
  drawRing(model);
  drawNodes(model);
  if (poolList !== null) {
    part("pools").hidden = status.cluster_id === "";
    table.update(model);
  }
}

async function reloadPools() {
  status ??= await get("cluster/status");
  poolList = (await get("api/v1/pools")).pools;
  draw();
}

/** What is wrong, first of all that nobody answers. */
function drawState() {
  const silent = heard.silentSince > 0 && Date.now() - (heard.at || heard.silentSince) > SILENT_MILLIS;
  if (!silent && model === null) {
    return;
  }
  const { level, headline, findings, ofCluster = [] } = silent
    ? { level: "bad", headline: `${model?.self.name ?? "This node"} ${heard.refusal ? "refuses this page" : "is not responding"}`, findings: [{ level: "note", text: silence() }] }
    : health({ ...model, alertsFailed: alertsHeard.silentSince > 0 });
  write(state.querySelector("h2"), headline);
  mark(state, "class", level);
  mark(document.body, "class", silent ? "old" : "");
  drawFindings(state.querySelector("ul"), findings);
  drawFindings(part("cluster-findings"), ofCluster);
  const others = silent && model ? model.nodes.filter((node) => !node.self && isUp(node) && pageOf(node)) : [];
  keep(state.querySelector("nav"), others, (node) => node.node_id, (node) => el("a", {}, `Open ${node.name}`),
    (anchor, node) => mark(anchor, "href", pageOf(node)));
}

function silence() {
  if (heard.refusal) {
    return `${heard.refusal} Reload the page to try again.`;
  }
  return heard.at > 0
    ? `The last update was at ${clock(new Date(heard.at))}, ${span((Date.now() - heard.at) / 1000)} ago. The page keeps retrying.`
    : `No response has arrived for ${span((Date.now() - heard.silentSince) / 1000)}. The page keeps retrying.`;
}

function drawAge() {
  const node = model === null ? "" : `${model.self.name}, ${status.version}, up for ${span(status.uptime_seconds)}`;
  const view = document.querySelector("[data-paused]")?.dataset.paused ?? "live";
  const old = heard.at === 0 ? "" : Date.now() - heard.at < SILENT_MILLIS ? view : `${span((Date.now() - heard.at) / 1000)} old`;
  say(part("heard"), [node, old].filter(Boolean).join(" · "));
  if (heard.silentSince > 0) {
    drawState();
  }
}

const heard = poll("cluster/status", STATUS_SECONDS, (answer) => {
  status = answer;
  draw();
}, STATUS_SECONDS_MAX);
const alertsHeard = poll("api/v1/alerts", ALERTS_SECONDS, (answer) => {
  const judged = (list) => JSON.stringify([list.full_pools, list.nearly_full_pools]);
  if (alerts !== null && judged(alerts) !== judged(answer)) {
    reloadPools().catch(() => {}); // the table's figures must fit its colours; the next poll retries
  }
  alerts = answer;
  draw();
}, ALERTS_SECONDS_MAX);
const poolsHeard = poll("api/v1/pools", POOLS_SECONDS, (answer) => {
  poolList = answer.pools;
  draw();
});
poll("api/v1/groups", GROUPS_SECONDS, (answer) => {
  groupsByPool = new Map();
  answer.groups.forEach((group) => group.pools.forEach((id) => groupsByPool.set(id, [...groupsByPool.get(id) ?? [], group.id])));
  draw();
});
poll("api/v1/activity", ACTIVITY_SECONDS, (answer) => {
  busy = new Map(answer.pools.map((pool) => [pool.id, pool.begun_per_second]));
  drawActivity(answer);
});
setInterval(drawAge, 1000);
tail(part("changes"), (text) => go({ find: text }), identity);
part("find").addEventListener("submit", (event) => {
  event.preventDefault();
  go({ find: event.target.elements.find.value.trim() });
});
const firstPolls = Promise.allSettled([heard.first, poolsHeard.first]);
startViews({ identity, model: () => model, firstPolls, reloadPools }, (name, params) => {
  part("find").elements.find.value = params.get("find") ?? "";
  table.show(params.get("filter") ?? "");
  draw(); // the links to other nodes lead to the same view
});
