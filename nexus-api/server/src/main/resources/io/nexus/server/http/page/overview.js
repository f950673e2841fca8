// The panels between the headline and the pool table of the first view.

import { el } from "./dom.js";
import { eventsPanel } from "./journal.js";

/** @type {((context: import("./views.js").ViewContext) => import("./ui.js").Content)[]} */
const PANELS = [
  eventsPanel,
];

/** @param {import("./views.js").ViewContext} context */
export function overview(context) {
  return el("div", { class: "panels" }, PANELS.map((panel) => panel(context)));
}
