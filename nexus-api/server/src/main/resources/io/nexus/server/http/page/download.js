// Saves the response of a route as a file. A plain link cannot do that, because the API key travels in a header.

import { authorization, signOut } from "./credential.js";
import { el } from "./dom.js";
import { failure } from "./section.js";
import { Refused } from "./source.js";

const TIMEOUT_MILLIS = 30_000;

/**
 * @param {string} label
 * @param {string} path
 * @param {string} fileName
 */
export function downloadButton(label, path, fileName) {
  const status = el("span");
  const click = () => save(path, fileName).then(() => status.replaceChildren(), (problem) => status.replaceChildren(failure(problem)));
  return [el("button", { type: "button", class: "quiet", click }, label), status];
}

/**
 * @param {string} path
 * @param {string} fileName
 */
async function save(path, fileName) {
  const response = await fetch(path, {
    headers: { Accept: "application/json", ...authorization() },
    cache: "no-store",
    signal: AbortSignal.timeout(TIMEOUT_MILLIS),
  });
  if (!response.ok) {
    const refused = new Refused(response.status, await response.json().catch(() => ({})));
    if (refused.status === 401) {
      signOut(refused.message);
    }
    throw refused;
  }
  const url = URL.createObjectURL(await response.blob());
  el("a", { href: url, download: fileName }).click();
  setTimeout(() => URL.revokeObjectURL(url), TIMEOUT_MILLIS);
}
