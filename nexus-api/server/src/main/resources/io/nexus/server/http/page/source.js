// Asks the node that this page came from.

import { authorization, signOut } from "./credential.js";

const PATIENCE = 8000;
/** An answer that took long is asked for less often: one page takes no more than this share of a thread of the node. */
const SHARE = 1 / 100;
const SECONDS_MAX = 60;

/** The node answered, and the answer is no. */
export class Refused extends Error {
  constructor(status, body) {
    super(body.error ?? `HTTP status ${status}`);
    this.status = status;
    this.reason = body.reason ?? "";
  }
}

/** Resolves to what the node answered as JSON. Rejects with Refused, or with something else if there was no answer. */
export async function request(path) {
  const answer = await fetch(path, {
    headers: { Accept: "application/json", ...authorization() },
    cache: "no-store",
    signal: AbortSignal.timeout(PATIENCE),
  });
  const body = await answer.json().catch(() => ({}));
  if (!answer.ok) {
    throw new Refused(answer.status, body);
  }
  return body;
}

/** The lists that may be too long for one response, each with the field that holds its entries. */
const PAGED_LISTS = new Map([["api/v1/pools", "pools"], ["api/v1/groups", "groups"], ["api/v1/isps", "isps"]]);

/**
 * Resolves to the first page of a list, with the entries of all pages.
 *
 * @param {string} path
 * @param {string} field
 */
async function requestPages(path, field) {
  const first = `${path}?page_size=500`;
  const whole = await request(first);
  for (let page = whole; page.next_page_token;) {
    page = await request(`${first}&page_token=${encodeURIComponent(page.next_page_token)}`);
    whole[field].push(...page[field]);
  }
  return whole;
}

/** Like request, but reads all pages of a list, and returns to the sign-in form if the node no longer accepts the credential. */
export async function get(path) {
  try {
    const field = PAGED_LISTS.get(path);
    return await (field === undefined ? request(path) : requestPages(path, field));
  } catch (failure) {
    if (failure instanceof Refused && failure.status === 401) {
      signOut(failure.message);
    }
    throw failure;
  }
}

/**
 * Polls a route while the page is visible. Polling stops at a 401 or 403, because each one is a line in the audit log.
 *
 * @param told is given each answer
 * @param secondsMax the longest pause after a slow response
 * @returns when the last answer came (`at`, 0: never) and since when there is none (`silentSince`, 0: there is),
 *   the message of the refusal that stopped the polling (`refusal`), and a promise for the end of the first attempt (`first`)
 */
export function poll(path, seconds, told, secondsMax = SECONDS_MAX) {
  const heard = { at: 0, silentSince: 0, refusal: "" };
  let timer = 0;
  let asking = false;
  let denied = false;

  async function ask() {
    clearTimeout(timer);
    if (asking || denied || document.hidden) {
      return;
    }
    asking = true;
    const began = performance.now();
    const since = Date.now();
    let answer;
    try {
      answer = await get(path);
      heard.at = Date.now();
      heard.silentSince = 0;
    } catch (failure) {
      heard.silentSince ||= since;
      if (failure instanceof Refused && (failure.status === 401 || failure.status === 403)) {
        denied = true;
        heard.refusal = failure.message;
      }
    }
    const took = performance.now() - began;
    asking = false;
    const pause = answer === undefined ? seconds : Math.max(seconds, Math.min(took / 1000 / SHARE, secondsMax));
    timer = setTimeout(ask, pause * 1000);
    if (answer !== undefined) {
      told(answer);
    }
  }

  document.addEventListener("visibilitychange", ask);
  return Object.assign(heard, { first: ask() });
}
