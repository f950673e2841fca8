// What is degraded, in plain words. Looks at the model only.

import { alertFindings, CLUSTER_LINK } from "./alerts.js";
import { names, plural, span } from "./format.js";
import { isUp } from "./model.js";

const STANDINGS = {
  JOINING: "is joining and must first replicate every segment",
  DRAINING: "is drained: it serves lookups but leads no segments",
  LEAVING: "is leaving: its replicas are moving to other nodes",
  REMOVED: "was removed from the cluster",
};
const CONDITIONS = {
  stopped: "stopped on this node. See the node's log for the cause",
  suspect: "the local replica differs from the Raft log and is being repaired",
  superseded: "the local replica contains writes lost in a segment recovery and is being replaced",
  stale: "the local replica is stale because it is not receiving updates",
  "catching-up": "the local replica is catching up",
  installing: "this node is installing a snapshot",
};

/**
 * Within one level, a node that is down comes first, because it is the cause of many other findings.
 *
 * @returns the worst problem as a headline, or that there is none; the findings of alerts.js, the worst first; and as `ofCluster`
 *   those of them that concern the nodes and segments
 */
export function health(cluster) {
  // A single-replica segment without pools needs no leader.
  const model = { ...cluster, segments: cluster.segments.filter((segment) => segment.condition !== "unused") };
  const order = { bad: 0, warn: 1, note: 2 };
  const alerted = alerts(model);
  const findings = [
    ...[...ownNode(model), ...nodes(model), ...owners(model), ...copies(model)].map(aboutCluster),
    ...alerted,
    ...told(model),
  ].sort((a, b) => order[a.level] - order[b.level]);
  const ofCluster = findings.filter((finding) => finding.link === CLUSTER_LINK || !alerted.includes(finding))
    .map((finding) => ({ ...finding, link: undefined }));
  const level = findings[0]?.level ?? "good";
  if (level !== "bad") {
    return { level: level === "warn" || !model.status.ready ? "warn" : "good", headline: headline(model), findings, ofCluster };
  }
  const [first, ...rest] = findings;
  const [title, text = ""] = first.title ? [first.title, first.text] : first.text.split(/\. (.*)/s);
  return { level, headline: title.replace(/\.$/, ""), findings: [{ ...first, level: "note", title: "", text }, ...rest], ofCluster };
}

function aboutCluster(finding) {
  return finding.level === "note" ? finding : { ...finding, link: CLUSTER_LINK, commands: ["nexus doctor"] };
}

function headline({ status, nodes, segments }) {
  if (status.cluster_id === "" || !status.ready) {
    return "This node is starting";
  }
  const who = nodes.length === 1 ? "The node is up" : nodes.every(isUp) ? `All ${nodes.length} nodes are up` : "Not all nodes are up";
  return `${who}, ${segments.every((segment) => segment.owner !== null) ? "every" : "not every"} segment has a leader`;
}

/** @returns {{message: string} | undefined} the node's warning that some segments have no majority */
function noMajority({ status }) {
  return status.warning_details.find(({ kind }) => kind === "NO_MAJORITY");
}

function ownNode(model) {
  const { status, self } = model;
  const findings = status.not_ready_because.map((reason) => ({ level: "warn", text: `${self.name} is not ready: ${reason}.` }));
  const warning = noMajority(model);
  if (warning) {
    findings.push({
      level: "bad",
      text: `${self.name} sees segments without a majority. ${sentence(warning.message)} `
        + "This node still serves lookups from its local replicas, which may be stale.",
    });
  }
  return findings;
}

function nodes(model) {
  const silent = model.nodes.filter((node) => !isUp(node));
  return [
    ...silent.map((node) => {
      const last = node.last_seen_ms < 0 ? "No heartbeat has been received." : `The last heartbeat arrived ${span(node.last_seen_ms / 1000)} ago.`;
      const outlook = model.status.warning_details.filter(({ kind, node_id: id }) => kind === "NODE_UNREACHABLE" && id === node.node_id)
        .flatMap(({ critical, summary, remedy }) => [critical && sentence(summary), remedy]);
      return {
        level: node.state === "DOWN" ? "bad" : "warn",
        text: [`${node.name} is not responding.`, last, ...outlook].filter(Boolean).join(" "),
      };
    }),
    ...model.nodes.filter((node) => STANDINGS[node.standing])
      .map((node) => ({ level: "note", text: `${node.name} ${STANDINGS[node.standing]}.` })),
  ];
}

function owners({ status, segments, meta }) {
  const findings = [];
  if (status.cluster_id === "") {
    return findings;
  }
  const orphaned = segments.filter((segment) => segment.owner === null);
  if (orphaned.length > 0) {
    const which = orphaned.length === segments.length ? "No segment has a leader"
      : orphaned.length === 1 ? `Segment ${orphaned[0].segment} has no leader`
      : `Segments ${names(orphaned.map((segment) => segment.segment), 6)} have no leader`;
    findings.push(orphaned.some((segment) => segment.pools > 0)
      ? { level: "bad", text: `${which}. The pools there cannot allocate addresses. Lookups still work.` }
      : { level: "warn", text: `${which}. No pools are affected.` });
  }
  if (meta && meta.owner === null) {
    findings.push({ level: "warn", text: "The meta group has no leader, so pool and membership changes are unavailable." });
  }
  return findings;
}

function copies({ status, segments, meta }) {
  if (status.cluster_id === "") {
    return [];
  }
  return Object.entries(CONDITIONS).flatMap(([condition, text]) => {
    const such = [meta, ...segments].filter((segment) => segment?.condition === condition);
    if (such.length === 0) {
      return [];
    }
    const which = such.length > segments.length ? "All segments"
      : `${such.length === 1 ? "Segment" : "Segments"} ${names(such.map((segment) => segment.segment), 6)}`;
    return [{ level: condition === "stopped" || condition === "suspect" ? "bad" : "warn", text: `${which}: ${text}.` }];
  });
}

function alerts({ alerts: list, alertsFailed, status }) {
  const failure = alertsFailed && status.ready ? [{ level: "warn", text: "The node does not answer the request for alerts, so they may be missing or out of date." }] : [];
  return [...(list === null ? [] : alertFindings(withoutDownNodes(list))), ...failure];
}

/** The findings of nodes() name these nodes sooner, and with their last heartbeat. */
function withoutDownNodes(list) {
  return { ...list, alerts: list.alerts.filter(({ kind }) => kind !== "NODE_DOWN") };
}

/** The node's own warnings, except those that another finding repeats. */
function told({ status, alerts: list, alertsFailed }) {
  const warnings = status.warning_details
    .filter(({ kind, alerted }) => kind !== "NODE_UNREACHABLE" && kind !== "NO_MAJORITY" && (list === null || alertsFailed || !alerted))
    .map(({ critical, message }) => ({ level: critical ? "bad" : "warn", text: sentence(message) }));
  const moves = status.moves.length;
  return moves === 0 ? warnings : [...warnings, { level: "note", text: `${plural(moves, "replica move")} in progress.` }];
}

function sentence(text) {
  // A setting such as security.auth keeps its spelling.
  const begun = /^\w+\.\w/.test(text) ? text : text.charAt(0).toUpperCase() + text.slice(1);
  return /[.!?]$/.test(begun) ? begun : `${begun}.`;
}
