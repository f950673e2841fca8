// Changes as they happen, over server-sent events. Shows a sample where there are more than anybody can read.

import { el, keep, say } from "./dom.js";
import { openEventStream } from "./events.js";
import { clock, moment } from "./format.js";

const SHOWN = 40;
/** So many changes in one look are enough; then the page hangs up for a while, which costs the node nothing. */
const ENOUGH = 60;
const LOOK_MILLIS = 2000;
const REST_MILLIS = 3000;
const DRAW_MILLIS = 250;

export function tail(section, find, identity) {
  const list = section.querySelector("ol");
  const note = section.querySelector(".note");
  const button = section.querySelector("button");
  if (!identity.permissions.includes("read")) {
    say(note, `Live changes and search show subscribers, so the ${identity.role} role cannot use them. They need the reader role.`);
    button.hidden = true;
    return;
  }
  let stream = null;
  let timer = 0;
  let drawing = 0;
  let paused = false;
  let denied = false;
  let events = [];
  let number = 0;
  let look = { began: 0, count: 0, tooMany: false };

  function open() {
    clearTimeout(timer);
    if (stream || paused || denied || document.hidden) {
      return;
    }
    look = { ...look, began: Date.now(), count: 0 };
    stream = openEventStream("api/v1/watch?snapshot=false", {
      onOpen: tell,
      onEvent: (name, data) => take(WORDS[name]?.(data)),
      onEnd(refusal) {
        denied = refusal !== "";
        say(note, refusal || "Disconnected. Reconnecting …");
        close(REST_MILLIS);
      },
    });
  }

  function tell() {
    say(note, paused ? "Paused."
      : look.tooMany ? "The change rate is high, so the list shows a sample."
      : events.length === 0 ? "No changes since the page was opened." : "");
  }

  function close(openAgainIn) {
    stream?.close();
    stream = null;
    clearTimeout(timer);
    if (openAgainIn) {
      timer = setTimeout(open, openAgainIn);
    }
  }

  function take(words) {
    if (!words || !stream) {
      return;
    }
    events = [{ ...words, key: ++number, at: new Date() }, ...events].slice(0, SHOWN);
    drawing ||= setTimeout(draw, DRAW_MILLIS);
    if (Date.now() - look.began > LOOK_MILLIS) {
      look = { began: Date.now(), count: 0, tooMany: false };
    }
    if (++look.count >= ENOUGH) {
      look.tooMany = true;
      close(REST_MILLIS);
    }
    tell();
  }

  function draw() {
    drawing = 0;
    keep(list, events, (event) => event.key, (event) => el("li", { class: event.kind },
      el("time", { datetime: event.at.toISOString() }, clock(event.at)),
      event.parts.map((part) => (part.find
        ? el("button", { type: "button", class: "link", click: () => find(part.find) }, part.find)
        : el("span", {}, part)))));
  }

  button.addEventListener("click", () => {
    paused = !paused;
    button.setAttribute("aria-pressed", paused);
    tell();
    if (paused) {
      close(0);
    } else {
      open();
    }
  });
  document.addEventListener("visibilitychange", () => (document.hidden ? close(0) : open()));
  open();
}

const isAllocation = (event) => event.key.startsWith("/nexus/allocations/");

/** What each event says: texts, and names that can be looked up. */
const WORDS = {
  put(event) {
    if (!isAllocation(event)) {
      return other(event, "was created or updated");
    }
    const { ip, subscriber_id: subscriber, timestamp, last_renewed: renewed, expires_at: end, state } = event.value;
    if (renewed && renewed > timestamp) {
      return { kind: "renewed", parts: [{ find: ip }, "renewed by", { find: subscriber }, end ? `until ${moment(new Date(end))}` : "without a deadline"] };
    }
    const from = event.previous && event.previous.subscriber_id !== subscriber ? ["from", { find: event.previous.subscriber_id }] : [];
    return { kind: "begun", parts: [{ find: ip }, state === "offered" ? "offered to" : "allocated to", { find: subscriber }, ...from] };
  },
  delete(event) {
    return isAllocation(event)
      ? { kind: "ended", parts: [{ find: event.previous.ip }, "freed from", { find: event.previous.subscriber_id }] }
      : other(event, "was deleted");
  },
  threshold({ key, value, previous }) {
    const up = value.crossed > (previous?.crossed ?? 0);
    const text = up ? `reached ${value.crossed} % utilization` : `fell below ${previous.crossed} % utilization`;
    return { kind: up ? "warn" : "ended", parts: [`Pool ${decodeURIComponent(key.split("/")[3])} ${text}`] };
  },
};

/** Pools, and records that are watched under their own names. */
function other(event, what) {
  const [, , kind, name] = event.key.split("/");
  return { kind: "set", parts: [`${kind.replace(/s$/, "")} ${decodeURIComponent(name ?? "")} ${what}`] };
}
