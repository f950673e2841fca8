// The building blocks of the views. All of them insert a string as text.

import { el } from "./dom.js";
import { moment } from "./format.js";
import { go, href } from "./navigation.js";

/** @typedef {Node | string | null | undefined | false | 0} Part a part that is not a node or text is left out */
/** @typedef {Part | ContentList} Content */
/** @typedef {Content[]} ContentList */

const COPIED_MILLIS = 1500;

/**
 * @param {import("./navigation.js").Target} target
 * @param {Content} content
 */
export const link = (target, content) => el("a", { href: href(target) }, content);

/** @param {string} text a name or address, which the link searches for */
export const findLink = (text) => link({ find: text }, text);

/** @param {string} id */
export const poolLink = (id) => link({ view: "pool", id }, id);

/** @param {string} id */
export const groupLink = (id) => link({ view: "group", id }, id);

/** @param {string} id a gateway id, or a BNG's name or address */
export const bngLink = (id) => link({ view: "bng", id }, id);

/** @param {Content} content */
export const note = (content) => el("p", { class: "note" }, content);

/**
 * @param {string} text
 * @param {"" | "good" | "warn" | "bad"} [level]
 */
export const chip = (text, level = "") => el("span", { class: `chip ${level}` }, text);

/**
 * Returns the heading of a view.
 *
 * @param {string} kind such as "Pool"
 * @param {Content} [name]
 */
export const heading = (kind, name) => el("h2", { class: "title" }, name ? [el("span", { class: "kind" }, kind), " ", name] : kind);

/** @param {string | number} when RFC 3339 text or Unix milliseconds, which is shown in the browser's time zone */
export function time(when) {
  const date = new Date(when);
  return el("time", { datetime: date.toISOString(), title: date.toISOString() }, moment(date));
}

/**
 * Returns a sentence of the node for display: text between backticks becomes code, and a time in UTC appears in the browser's time zone.
 *
 * @param {string} text
 * @returns {Content}
 */
export function prose(text) {
  return text.split(/(`[^`]+`|(?<=^|[ (])\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?Z)/).map((part, index) => {
    if (index % 2 === 0) {
      return part;
    }
    return part.startsWith("`") ? el("code", {}, part.slice(1, -1)) : Number.isNaN(Date.parse(part)) ? part : time(part);
  });
}

/**
 * Returns a table that scrolls sideways on a narrow screen.
 *
 * @template T
 * @param {T[]} rows
 * @param {[name: string, cell: (row: T) => Content, className?: string][]} columns the class "number" aligns right
 * @param {string} [empty] the note that replaces a table without rows
 */
export function table(rows, columns, empty = "None.") {
  return rows.length === 0 ? note(empty) : el("div", { class: "scroll" }, el("table", {},
    el("thead", {}, el("tr", {}, columns.map(([name, , className]) => el("th", { scope: "col", class: className }, name)))),
    el("tbody", {}, rows.map((row) => el("tr", {}, columns.map(([, cell, className]) => el("td", { class: className }, cell(row) || "–")))))));
}

/** @param {[name: string, value: Content][]} entries an entry without a value is left out */
export function facts(entries) {
  return el("dl", { class: "facts" }, entries.filter(([, value]) => value && !(Array.isArray(value) && value.length === 0))
    .map(([name, value]) => el("div", {}, el("dt", {}, name), el("dd", {}, value))));
}

/**
 * Returns a form that opens a view with the values of its named fields.
 *
 * @param {import("./navigation.js").Target} target the parameters that no field supplies
 * @param {string} action the text of the button
 * @param {Content} fields
 */
export function viewForm(target, action, fields) {
  const submit = (/** @type {SubmitEvent} */ event) => {
    event.preventDefault();
    const values = [...new FormData(/** @type {HTMLFormElement} */ (event.target))].map(([name, value]) => [name, String(value).trim()]);
    go({ ...target, ...Object.fromEntries(values) });
  };
  return el("form", { class: "fields", submit }, fields, el("button", {}, action));
}

/**
 * Returns a command for a POSIX shell, with a button that copies it.
 *
 * @param {string[]} words Pass a user's text as `--option=TEXT`, or last and through {@link operand}.
 */
export function command(words) {
  return commandLine(words.map((word) => (/^[\w.,:/@=+-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`)).join(" "));
}

/** @param {string} line a command that the node has already quoted */
export function commandLine(line) {
  // Each word is an element, so that a line breaks between options and not at their hyphens.
  const code = el("code", {}, line.split(/( +)/).map((part) => (part.trim() ? el("span", {}, part) : part)));
  const button = el("button", { type: "button", class: "quiet", "aria-label": `Copy ${line}`, click: copy }, "Copy");

  // The clipboard needs TLS or localhost. Elsewhere the command is selected, and the user copies it.
  async function copy() {
    getSelection()?.selectAllChildren(code);
    button.textContent = await Promise.resolve().then(() => navigator.clipboard.writeText(line)).then(() => "Copied", () => "Selected");
    setTimeout(() => (button.textContent = "Copy"), COPIED_MILLIS);
  }

  return el("span", { class: "command" }, code, button);
}

/**
 * Returns the words that make the CLI read a text as an operand, and not as an option or as the name of an @file.
 *
 * @param {string} text
 */
export function operand(text) {
  return text.startsWith("-") ? ["--", text] : [text.replace(/^@/, "@@")];
}
