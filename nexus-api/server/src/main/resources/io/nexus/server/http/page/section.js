// Sections whose content comes from the API. They follow the cluster, and recover by themselves once the node responds again.

import { el, mark } from "./dom.js";
import { clock } from "./format.js";
import { Refused } from "./source.js";

/** @typedef {import("./ui.js").Content} Content */

const RETRY_SECONDS = 5;
/** A slow load is repeated less often, so that an open view takes at most this share of a thread of the node. */
const LOAD_SHARE = 1 / 20;
const PAUSE_SECONDS_MAX = 60;

/** The result of a load that leaves the section's content as it is. */
export const UNCHANGED = Symbol("unchanged");

/**
 * Returns the message for a failed request. Its class tells the enclosing section whether to retry.
 *
 * @param {unknown} problem the rejection of a request
 */
export function failure(problem) {
  if (problem instanceof Refused) {
    const kind = problem.status === 403 ? "denied" : problem.status >= 500 ? "transient" : "";
    return el("p", { class: `bad ${kind}`, role: "alert" }, `Request failed: ${problem.message}`);
  }
  if (!(problem instanceof DOMException || /fetch|network|load failed/i.test(String(problem)))) {
    reportError(problem); // a fault of the page, not of the node
  }
  return el("p", { class: "bad transient", role: "alert" }, "The node did not respond. The page keeps retrying.");
}

/**
 * Returns a section that is `aria-busy` until its first content has arrived.
 *
 * A section stops refreshing at a 403, because each one is a line in the audit log, and it waits while its text is selected. It then
 * has the attribute `data-paused`, whose text replaces "live" in the page's header.
 *
 * @param {Content} title
 * @param {(mayKeep: boolean) => Promise<Content | typeof UNCHANGED>} load may return UNCHANGED only if its argument is true
 * @param {number} [refreshSeconds] loads the content again at this interval, for as long as the section is in the document
 */
export function section(title, load, refreshSeconds) {
  const body = el("div", {}, el("p", { class: "note" }, "Loading …"));
  const node = el("section", { "aria-busy": "true" }, title && el("h3", {}, title), body);
  const isSelected = () => getSelection()?.isCollapsed === false && getSelection()?.containsNode(body, true);
  let loadedAt = new Date();

  async function refresh() {
    const content = await load(!body.querySelector("[role=alert]")).catch(failure);
    if (content !== UNCHANGED) {
      const next = el("div", {}, content);
      await settled(next); // nested sections would otherwise show "Loading" at each refresh
      if (isSelected()) {
        return;
      }
      replaceKeepingPlace(body, next);
    }
    loadedAt = new Date();
  }

  async function follow() {
    let began = performance.now();
    body.replaceChildren(...el("div", {}, await load(false).catch(failure)).childNodes);
    mark(node, "aria-busy", null);
    await settled(body);
    while (!body.querySelector(".denied")) {
      const seconds = body.querySelector(".transient") ? RETRY_SECONDS
        : refreshSeconds && Math.max(refreshSeconds, Math.min((performance.now() - began) / 1000 / LOAD_SHARE, PAUSE_SECONDS_MAX));
      if (!seconds) {
        return;
      }
      await pause(seconds);
      if (!node.isConnected) {
        return;
      }
      began = performance.now();
      if (!document.hidden && !isSelected()) {
        await refresh();
      }
      mark(node, "data-paused", isSelected() ? `paused since ${clock(loadedAt)}, because text is selected` : null);
    }
    mark(node, "data-paused", `paused since ${clock(loadedAt)}, because a request was denied`);
  }

  follow();
  return node;
}

/**
 * Resolves when no section in the element waits for its first content.
 *
 * @param {Element} root
 * @returns {Promise<void>}
 */
export function settled(root) {
  return new Promise((resolve) => {
    const observer = new MutationObserver(check);
    function check() {
      if (!root.querySelector("[aria-busy]")) {
        observer.disconnect();
        resolve();
      }
    }
    observer.observe(root, { subtree: true, childList: true, attributeFilter: ["aria-busy"] });
    check();
  });
}

/**
 * Resolves after this time, or as soon as the user returns to the tab.
 *
 * @param {number} seconds
 */
function pause(seconds) {
  const signal = AbortSignal.timeout(Math.round(seconds * 1000));
  return new Promise((resolve) => {
    signal.addEventListener("abort", resolve);
    document.addEventListener("visibilitychange", resolve, { once: true, signal });
  });
}

/**
 * Replaces the children, and carries the keyboard's focus and the scroll positions of tables over to their successors.
 *
 * @param {HTMLElement} body
 * @param {HTMLElement} next has the new children
 */
function replaceKeepingPlace(body, next) {
  const focused = body.contains(document.activeElement) ? document.activeElement : null;
  const targetOf = (/** @type {Element | null} */ control) => control?.getAttribute("href") ?? control?.getAttribute("aria-label");
  const alike = () => [.../** @type {NodeListOf<HTMLElement>} */ (body.querySelectorAll("a, button"))].filter((each) => targetOf(each) === targetOf(focused));
  const index = focused ? alike().findIndex((each) => each === focused) : -1;
  const offsets = [...body.querySelectorAll(".scroll")].map((table) => ({ left: table.scrollLeft, top: table.scrollTop }));
  body.replaceChildren(...next.childNodes);
  body.querySelectorAll(".scroll").forEach((table, i) => table.scrollTo(offsets[i]));
  if (focused) {
    body.tabIndex = -1;
    (alike()[index] ?? body).focus({ preventScroll: true });
  }
}
