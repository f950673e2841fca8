// One question about a subscriber, an address or a prefix, and everything that this node knows about it.

import { contains, overlap, owned, parse } from "./address.js";
import { el } from "./dom.js";
import { moment, names, percent, plural } from "./format.js";
import { go } from "./navigation.js";
import { get, Refused } from "./source.js";
import { findLink, heading, section } from "./ui.js";

const SPACES_MAX = 8;
const TENURES_SHOWN = 50;
const LABELS = { gateway_id: "BNG", bng_id: "BNG", isp_id: "ISP", mac: "MAC", duid: "DUID" };

/** @param context see views.js */
export function searchView({ identity, model, reloadPools, params }) {
  const mayReadHistory = identity.permissions.includes("history");
  const wanted = params.get("find") ?? "";
  const link = findLink;
  const filter = (words) => go({ view: "pools", filter: words });

  async function subscriber(id) {
    const name = encodeURIComponent(id);
    // A browser resolves "." and ".." in a path even when they are escaped, so these ids are read from the key space.
    const isDots = id === "." || id === "..";
    const [held, explained, record, session] = await Promise.all([
      isDots ? key(`allocations/by-subscriber/${id}`, (allocations) => ({ allocations })) : ask(`api/v1/allocations/${name}?all=true`),
      mayReadHistory ? ask(`api/v1/explain?subscriber_id=${name}`) : {},
      isDots ? key(`subscribers/${id}/config`) : ask(`api/v1/subscribers/${name}`),
      identity.scope ? {} : isDots ? key(`subscribers/${id}/session`) : ask(`api/v1/subscribers/${name}/session`),
    ]);
    const about = facts({ ...session.answer, ...record.answer }, ["name", "service_plan", "isp_id", "status", "bng_id", "circuit_id", "mac"]);
    const allocations = held.answer?.allocations ?? [];
    const further = (explained.answer?.units ?? []).filter((unit) => !allocations.some((each) => each.ip === unit.ip));
    return [
      about && el("p", {}, about),
      held.problem && failed(held.problem),
      allocations.length === 0 && !held.problem && el("p", {}, "This subscriber has no allocations."),
      allocations.map((allocation) => card(allocation.ip, allocation.prefix, allocation.pool_id,
        (explained.answer?.units ?? []).find((unit) => unit.ip === allocation.ip), details(allocation))),
      further.map((unit) => card(unit.ip, unit.prefix_length, unit.pool_id, unit, "")),
      age(held.answer),
    ];
  }

  async function address(text, prefix) {
    const overlapping = () => (model()?.pools ?? []).filter((pool) => overlap(owned(pool), prefix));
    if (overlapping().length === 0) {
      try {
        await reloadPools(); // the pool may be newer than the last poll
      } catch (problem) {
        return [failed(problem)];
      }
    }
    const around = overlapping();
    if (around.length === 0 && identity.scope) {
      return [el("p", {}, "No pool in the scope of this credential contains this address.")];
    }
    const inside = around.filter((pool) => contains(owned(pool), prefix));
    const spaces = [...new Set(inside.map((pool) => pool.space))];
    const units = inside.filter((pool) => pool.prefix <= prefix.length);
    if (around.length > 0 && units.length === 0) {
      return [wider(text, around, inside.length > 0)];
    }
    return Promise.all((spaces.length > 0 ? spaces : [""]).slice(0, SPACES_MAX)
      .map((space) => one(text, space, spaces.length > 1)));
  }

  /** A prefix with pools in it, or with more than one address of a pool: which, and how full they are. */
  function wider(prefix, pools, isPart) {
    const size = pools.reduce((sum, pool) => sum + pool.size, 0);
    const share = size === 0 ? 0 : pools.reduce((sum, pool) => sum + pool.allocated, 0) / size;
    const shown = el("button", { type: "button", class: "link", click: () => filter(prefix) }, "Show pools");
    return el("p", {}, `${isPart ? "This prefix is part of" : `${plural(pools.length, "pool")} in this prefix:`} ${names(pools.map((pool) => pool.id), 8)}. `
      + `Utilization is ${percent(share)}. `, shown);
  }

  async function one(text, space, named) {
    const where = space ? `&space=${encodeURIComponent(space)}` : "";
    const current = ask(`api/v1/allocations/by-ip/${encodeURIComponent(text)}?${where.slice(1)}`);
    const title = named && el("h3", {}, `Address space ${space || "default"}`);
    if (!mayReadHistory) {
      return [title, ...withoutHistory(await current)];
    }
    const [explained, past, now] = await Promise.all([
      ask(`api/v1/explain?ip=${encodeURIComponent(text)}${where}`),
      ask(`api/v1/history/${encodeURIComponent(text)}?${where.slice(1)}`),
      current,
    ]);
    const units = explained.answer?.units ?? [];
    return [
      title,
      explained.problem && failed(explained.problem),
      units.length === 0 && !explained.problem && el("p", {}, "No pool contains this address."),
      units.map((unit) => card(unit.ip, unit.prefix_length, unit.pool_id, unit,
        now.answer?.ip === unit.ip ? details(now.answer) : "", unit.subscriber_id)),
      past.problem && failed(past.problem),
      past.answer && tenures(past.answer),
      age(now.answer),
    ];
  }

  function withoutHistory({ answer, problem }) {
    return [
      problem && failed(problem),
      !problem && !answer && el("p", {}, "This address is not allocated."),
      answer && card(answer.ip, answer.prefix, answer.pool_id, { why: `Allocated to ${answer.subscriber_id}` }, details(answer), answer.subscriber_id),
      el("p", { class: "note" }, `The ${identity.role} role cannot read the history of an address. That needs the reader role.`),
      age(answer),
    ];
  }

  function card(ip, length, pool, unit, more, subscriberId) {
    const state = (unit?.state ?? "ACTIVE").toLowerCase();
    const whole = length === 32 || length === 128 ? ip : `${ip}/${length}`;
    return el("article", { class: state },
      el("h3", {}, subscriberId === undefined ? link(whole) : whole, el("span", { class: "chip" }, state === "active" ? "allocated" : state)),
      el("p", {}, unit ? sentence(unit.why, subscriberId) : "", " Pool: ",
        el("button", { type: "button", class: "link", click: () => filter(pool) }, pool), "."),
      unit?.reserved_for ? el("p", {}, `Reserved for ${unit.reserved_for}.`) : "",
      more ? el("p", { class: "note" }, more) : "");
  }

  /** With the subscriber in it as a link. */
  function sentence(why, subscriberId) {
    const text = `${why.charAt(0).toUpperCase()}${why.slice(1)}.`;
    // A short id may also occur inside a word, so it counts only where the node's sentences name a subscriber.
    const at = [...text.matchAll(/(?: to| by|[,:]) /g)].map((match) => match.index + match[0].length)
      .find((index) => subscriberId && text.startsWith(subscriberId, index));
    return at === undefined ? localTimes(text)
      : [localTimes(text.slice(0, at)), link(subscriberId), localTimes(text.slice(at + subscriberId.length))];
  }

  function tenures(past) {
    if (past.tenures.length === 0) {
      return el("p", { class: "note" }, "The retained history has no allocations of this address.");
    }
    const shown = [...past.tenures].sort((a, b) => b.from.localeCompare(a.from)).slice(0, TENURES_SHOWN);
    const rest = past.tenures.length - shown.length;
    return [
      el("h3", {}, "Allocation history"),
      el("table", {},
        el("thead", {}, el("tr", {}, ["From", "To", "Subscriber", "BNG, circuit", "End reason"].map((name) => el("th", { scope: "col" }, name)))),
        el("tbody", {}, shown.map((tenure) => el("tr", {},
          el("td", {}, time(tenure.from)), el("td", {}, tenure.to ? time(tenure.to) : "now"),
          el("td", {}, link(tenure.subscriber_id)),
          el("td", {}, [tenure.gateway_id, tenure.circuit_id].filter(Boolean).join(", ") || "–"),
          el("td", {}, tenure.reason ? tenure.reason.toLowerCase().replaceAll("_", " ") : "–"))))),
      rest > 0 || past.truncated ? el("p", { class: "note" }, `Run nexus whohad to see ${rest > 0 ? plural(rest, "earlier entry", "earlier entries") : "more entries"}.`) : "",
    ];
  }

  const prefix = parse(wanted);
  return el("div", { id: "found" }, heading(wanted), section("", () => (prefix ? address(wanted, prefix) : subscriber(wanted))));
}

/** Never rejects: an answer, a problem, or neither where there is no such thing. */
async function ask(path) {
  try {
    return { answer: await get(path) };
  } catch (failure) {
    return failure instanceof Refused && failure.status === 404 ? {} : { problem: failure };
  }
}

/** Like ask, for the value of a key below /nexus. */
async function key(path, wrap = (value) => value) {
  const result = await ask(`api/v1/keys?key=/nexus/${path}`);
  return result.answer ? { answer: wrap(result.answer.value) } : result;
}

function failed(problem) {
  return el("p", { class: "bad" }, problem instanceof Refused ? `Request failed: ${problem.message}` : "The node did not respond. Try again.");
}

function facts(from, fields) {
  return fields.filter((field) => from[field]).map((field) => `${LABELS[field] ?? field.replaceAll("_", " ").replace(" id", "")} ${from[field]}`).join(" · ");
}

function details(allocation) {
  const given = `allocated ${moment(new Date(allocation.timestamp))}`;
  const renewed = allocation.last_renewed > allocation.timestamp ? `renewed ${moment(new Date(allocation.last_renewed))}` : "";
  return [given, renewed, facts(allocation, ["mac", "duid", "gateway_id", "circuit_id"])].filter(Boolean).join(" · ");
}

/** Replaces the node's UTC times in a sentence with local ones, which the rest of the page shows. */
function localTimes(text) {
  return text.replace(/(?<= (?:until|by) )\d{4}-\d\d-\d\dT[\d:.]+Z/g, (utc) => (Number.isNaN(Date.parse(utc)) ? utc : moment(new Date(utc))));
}

function age(answer) {
  const millis = answer?.as_of?.staleness_ms;
  return millis > 1000 ? el("p", { class: "note" }, `This result may be up to ${Math.round(millis / 1000)} s old.`) : "";
}

function time(text) {
  return el("time", { datetime: text, title: text }, moment(new Date(text)));
}
