// Finds out who the user is, and asks for an API key if the node requires one.

import { hasApiKey, setApiKey, signOut, takeNotice } from "./credential.js";
import { Refused, request } from "./source.js";

const RETRY_MILLIS = 3000;

/**
 * The response of GET /api/v1/whoami.
 *
 * @typedef {object} Identity
 * @property {boolean} authenticated
 * @property {string} [name]
 * @property {string} [role]
 * @property {{pools: string[], spaces: string[], isps: string[]}} [scope]
 * @property {string[]} permissions
 */

/** @param {string} selector */
function element(selector) {
  return /** @type {HTMLElement} */ (document.querySelector(selector));
}

/**
 * Resolves once the node accepts the user. A client certificate or a network grant needs no form.
 *
 * @returns {Promise<Identity>}
 */
export async function signIn() {
  let notice = takeNotice();
  for (;;) {
    try {
      /** @type {Identity} */
      const identity = await request("api/v1/whoami");
      showIdentity(identity);
      return identity;
    } catch (failure) {
      if (failure instanceof Refused && failure.status === 401) {
        notice = hasApiKey() ? failure.message : notice;
        setApiKey("");
        setApiKey(await askForKey(notice));
      } else {
        element("#state h2").textContent = failure instanceof Refused ? failure.message : "This node is not responding";
        await new Promise((resolve) => setTimeout(resolve, RETRY_MILLIS));
      }
    }
  }
}

/**
 * Shows the form until the user submits a key.
 *
 * @param {string} notice
 * @returns {Promise<string>}
 */
function askForKey(notice) {
  const form = element("#signin");
  const input = /** @type {HTMLInputElement} */ (element("#signin input"));
  element("#signin [role=alert]").textContent = notice;
  element("#signin .plaintext").hidden = isSecureContext;
  element("#state").hidden = true;
  form.hidden = false;
  input.focus();
  return new Promise((resolve) => {
    form.addEventListener("submit", (event) => {
      event.preventDefault();
      resolve(input.value.trim());
      input.value = "";
      form.hidden = true;
      element("#state").hidden = false;
    }, { once: true });
  });
}

/** @param {Identity} identity */
function showIdentity({ authenticated, name, role, scope }) {
  const limits = scope === undefined ? [] : [
    ...scope.isps.map((id) => `ISP ${id}`),
    ...scope.spaces.map((id) => `space ${id}`),
    ...scope.pools,
  ];
  const shown = limits.length > 3 ? `${limits.slice(0, 3).join(", ")} and ${limits.length - 3} more` : limits.join(", ");
  element("#identity").hidden = !authenticated;
  element("#identity span").textContent = `${name} (${role}${shown && `, limited to ${shown}`})`;
  const button = element("#identity button");
  button.hidden = !hasApiKey();
  button.addEventListener("click", () => signOut(""));
}
