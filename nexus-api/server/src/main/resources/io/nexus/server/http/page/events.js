// Reads server-sent events with fetch, because EventSource cannot send an Authorization header.

import { authorization, signOut } from "./credential.js";

/**
 * @typedef {object} EventHandlers
 * @property {() => void} onOpen
 * @property {(name: string, data: any) => void} onEvent receives the event's data as parsed JSON
 * @property {(refusal: string) => void} onEnd runs unless the caller closed the stream. `refusal` is the node's message
 *   if the credential may not watch, and "" if a new attempt may succeed.
 */

/**
 * Opens an event stream. It signs out if the node refuses the credential.
 *
 * @param {string} path
 * @param {EventHandlers} handlers
 * @returns {{close: () => void}}
 */
export function openEventStream(path, handlers) {
  const abort = new AbortController();
  read(path, handlers, abort.signal).catch(() => ({ reason: "", message: "" })).then(({ reason, message }) => {
    if (reason === "UNAUTHENTICATED") {
      signOut(message);
    } else if (!abort.signal.aborted) {
      handlers.onEnd(reason === "PERMISSION_DENIED" ? message : "");
    }
    abort.abort();
  });
  return { close: () => abort.abort() };
}

/**
 * Dispatches the events until the stream ends.
 *
 * @param {string} path
 * @param {EventHandlers} handlers
 * @param {AbortSignal} signal
 * @returns {Promise<{reason: string, message: string}>} the node's error, or empty texts
 */
async function read(path, handlers, signal) {
  const headers = { Accept: "text/event-stream", ...authorization() };
  const response = await fetch(path, { headers, cache: "no-store", signal });
  if (!response.ok || response.body === null) {
    const { reason, error } = await response.json();
    return { reason, message: error };
  }
  handlers.onOpen();
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let incomplete = "";
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    const blocks = (incomplete + chunk.value).split("\n\n");
    incomplete = blocks.pop() ?? "";
    for (const block of blocks) {
      // A node writes each event's data on one line. Heartbeats have no event name.
      const [, name, data] = /(?:^|\n)event: ([^\n]+)\ndata: ([^\n]+)/.exec(block) ?? [];
      if (name === "end") {
        return JSON.parse(data);
      }
      if (name !== undefined && !signal.aborted) {
        handlers.onEvent(name, JSON.parse(data));
      }
    }
  }
  return { reason: "", message: "" };
}
