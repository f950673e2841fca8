// Shows how many addresses of a pool or pool group are in each state, and why some are withheld.

import { el } from "./dom.js";
import { size } from "./format.js";
import { commandLine, prose } from "./ui.js";

/**
 * The AddressCounts of the API.
 *
 * @typedef {object} Counts
 * @property {number} leased
 * @property {number} reserved
 * @property {number} withheld
 * @property {number} free
 * @property {number} used
 * @property {{pool_id: string, summary: string, command: string}[]} withheld_for
 */

/** @type {("leased" | "reserved" | "withheld" | "free")[]} */
export const STATES = ["leased", "reserved", "withheld", "free"];

/** @param {Counts} counts */
export function inOneLine(counts) {
  return STATES.map((state) => `${size(counts[state])} ${state}`).join(", ");
}

/**
 * Returns a paragraph for each wait.
 *
 * @param {Counts} counts
 * @param {string} id the shown pool or pool group
 */
export function waits(counts, id) {
  return counts.withheld_for.map((wait) => el("p", { class: "note" },
    wait.pool_id === id ? "" : `In pool ${wait.pool_id}, `, prose(wait.summary), endCommand(wait.command)));
}

/** @param {string} command ends a wait; empty if no command does */
export function endCommand(command) {
  return command !== "" && [" This command ends the wait, at the risk of duplicate addresses: ", commandLine(command)];
}
