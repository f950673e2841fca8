// The nodes of the cluster and what each of them does, as the answering node sees them.

import { el, keep, mark, say } from "./dom.js";
import { plural, span } from "./format.js";

const STATES = { UP: "up", SUSPECT: "unresponsive", DOWN: "down" };

function make(node) {
  const page = pageOf(node);
  const name = node.self || !page ? el("b", {}, node.name) : el("a", { href: page, title: "Open this node's status page" }, node.name);
  return el("li", {}, el("i", { class: `swatch c${node.color}` }), name, el("span", { class: "state" }), el("span", { class: "work" }));
}

/** Returns the URL of the current view on this node, or "" if a browser cannot use the node's address. */
export function pageOf(node) {
  try {
    const page = new URL(`${location.protocol}//${node.http_addr}/${location.search}`);
    return page.host && page.hostname !== "0.0.0.0" ? page.href : "";
  } catch {
    return "";
  }
}

function update(row, node) {
  const state = row.querySelector(".state");
  const since = node.state === "UP" || node.last_seen_ms < 0 ? "" : ` for ${span(node.last_seen_ms / 1000)}`;
  const standing = node.standing === "ACTIVE" || node.standing === "" ? "" : `, ${node.standing.toLowerCase()}`;
  say(state, `${STATES[node.state] ?? node.state.toLowerCase()}${since}${standing}${node.self ? ", this node" : ""}`);
  mark(row, "class", node.state === "UP" ? (standing ? "aside" : "up") : node.state === "DOWN" ? "bad" : "warn");
  say(row.querySelector(".work"), node.segments_hosted === 0 ? "read replica of every segment"
    : `leads ${node.segments_led} of ${plural(node.segments_hosted, "Raft group")}`);
}

export function nodes(section) {
  const list = el("ul");
  section.querySelector(".list").append(list);
  return (model) => keep(list, model.nodes, (node) => `${node.node_id} ${node.color} ${pageOf(node)}`, make, update);
}
