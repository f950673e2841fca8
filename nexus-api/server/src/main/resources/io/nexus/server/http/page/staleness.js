// Shows the node's bound on the age of an answer, which the command line prints as "at most 12 ms old".

import { el } from "./dom.js";
import { span } from "./format.js";
import { note } from "./ui.js";

/** @typedef {{staleness_ms: number | string}[]} AsOf the replicas that the node read; a negative staleness is unknown */

/**
 * Returns the age of the oldest replica in whole seconds, and so nothing for less than a second. Whether that age is a
 * problem is for the node to say, in the condition of its segments.
 *
 * @param {AsOf} asOf
 */
export function staleness(asOf) {
  const ages = asOf.map((replica) => Number(replica.staleness_ms));
  if (ages.some((age) => age < 0)) {
    return el("p", { class: "warn" }, "This node has not heard from a leader, so it may lack recent changes.");
  }
  const seconds = Math.floor(Math.max(0, ...ages) / 1000);
  return seconds > 0 && note(`This result may be up to ${span(seconds)} old.`);
}
