// The cluster as one node sees it, put together from its answers.

/**
 * @param status of /cluster/status
 * @param pools of /api/v1/pools; null: not heard of yet
 * @param busy allocations that begin a second, by pool
 * @param alerts the last response of /api/v1/alerts, or null
 * @param groupsByPool the ids of the groups that contain a pool, by pool id
 */
export function cluster(status, pools, busy, alerts, groupsByPool) {
  const pressures = new Map([
    ...(alerts?.nearly_full_pools ?? []).map((id) => [id, "warn"]),
    ...(alerts?.full_pools ?? []).map((id) => [id, "bad"]),
  ]);
  const nodes = [...status.nodes]
    .sort((a, b) => a.name.localeCompare(b.name, "en", { numeric: true }))
    .map((node, color) => ({ ...node, color, self: node.node_id === status.node_id, name: node.name || node.node_id }));
  const byId = new Map(nodes.map((node) => [node.node_id, node]));
  const all = status.segments.map((segment) => ({
    ...segment,
    owner: byId.get(segment.owner) ?? null,
    members: segment.members.map((id) => byId.get(id)).filter(Boolean),
    poolList: [],
  }));
  const bySegment = new Map(all.map((segment) => [segment.segment, segment]));
  const shown = (pools ?? []).map((pool) => shownPool(pool, bySegment.get(pool.segment), busy, pressures, groupsByPool));
  shown.forEach((pool) => bySegment.get(pool.segment)?.poolList.push(pool));
  return {
    status,
    alerts,
    nodes,
    self: byId.get(status.node_id) ?? { name: status.node_id, self: true },
    meta: bySegment.get(0),
    segments: all.filter((segment) => segment.segment !== 0),
    pools: pools === null ? null : shown,
  };
}

function shownPool(pool, segment, busy, pressures, groupsByPool) {
  const full = pool.addresses.used >= 1;
  return {
    ...pool,
    owner: segment?.owner ?? null,
    begun: busy.get(pool.id) ?? 0,
    net: pool.forecast.net_per_hour_1h ?? 0, // missing: not known yet
    pressure: pressures.get(pool.id) ?? "",
    groups: groupsByPool.get(pool.id) ?? [],
    full,
    fullIn: full ? 0 : (pool.forecast.full_in_seconds ?? Infinity),
  };
}

/**
 * Returns how the node's alerts judge a pool of the model: "bad" if full, "warn" if nearly full, or "". A pool in a group
 * takes the group's state, so a full first pool of a group with room gives "".
 */
export function pressure(pool) {
  return pool.pressure ?? "";
}

export function isUp(node) {
  return node.state === "UP";
}
