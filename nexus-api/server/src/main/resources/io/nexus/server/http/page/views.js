// Shows the view that the URL names. A view consists of the sections of index.html that name it in data-views, and of
// the content that its `render` function returns.

import { alertsView } from "./alerts.js";
import { bngView } from "./bng.js";
import { bngsView } from "./bngs.js";
import { ispView, poolsView } from "./catalogue.js";
import { el, mark } from "./dom.js";
import { searchView } from "./find.js";
import { historyView } from "./history.js";
import { eventsView } from "./journal.js";
import { href, onNavigate, remembered } from "./navigation.js";
import { overview } from "./overview.js";
import { groupView, poolView } from "./pool.js";
import { settled } from "./section.js";
import { shadowView } from "./shadow.js";
import { note } from "./ui.js";

/**
 * @typedef {object} Session what all views share
 * @property {import("./signin.js").Identity} identity
 * @property {() => any} model the cluster and its pools as model.js describes them, or null before the first response
 * @property {Promise<unknown>} firstPolls resolves when the first requests for the model have succeeded or failed
 * @property {() => Promise<void>} reloadPools brings the model's pools up to date
 */

/**
 * The argument of a view's `render`.
 *
 * @typedef {Session & {params: URLSearchParams}} ViewContext
 */

/**
 * @typedef {object} View
 * @property {string} title
 * @property {string} [tab] the view whose tab is marked; a view that names itself has a tab
 * @property {string} [needs] the permission without which the view is not offered
 * @property {(context: ViewContext) => import("./ui.js").Content} [render]
 */

/** @type {Map<string, View>} */
const VIEWS = new Map(Object.entries({
  overview: { title: "Overview", tab: "overview", render: overview },
  alerts: { title: "Alerts", tab: "overview", render: alertsView },

  pools: { title: "Pools", tab: "pools", render: poolsView },
  pool: { title: "Pool", tab: "pools", render: poolView },
  group: { title: "Pool group", tab: "pools", render: groupView },
  isp: { title: "ISP", tab: "pools", needs: "read", render: ispView },

  bngs: { title: "BNGs", tab: "bngs", needs: "read", render: bngsView },
  bng: { title: "BNG", tab: "bngs", needs: "read", render: bngView },
  shadow: { title: "Shadow report", tab: "bngs", needs: "read", render: shadowView },

  history: { title: "History", tab: "history", needs: "history", render: historyView },

  events: { title: "Events", tab: "events", needs: "read", render: eventsView },

  cluster: { title: "Cluster", tab: "cluster" },

  search: { title: "Search", needs: "read", render: searchView },
}));

/**
 * Builds the tabs and starts to follow the URL.
 *
 * @param {Session} session
 * @param {(name: string, params: URLSearchParams) => void} onShown
 */
export function startViews(session, onShown) {
  const place = /** @type {HTMLElement} */ (document.getElementById("view"));
  const tabs = /** @type {HTMLElement} */ (document.getElementById("tabs"));
  const isAllowed = (/** @type {View} */ view) => !view.needs || session.identity.permissions.includes(view.needs);
  tabs.append(...[...VIEWS].filter(([name, view]) => view.tab === name && isAllowed(view))
    .map(([name, view]) => el("a", { href: href({ view: name }), "data-tab": name }, view.title)));
  let visits = 0;

  onNavigate(async (params, byUser) => {
    const visit = ++visits;
    const { scrollY = 0 } = remembered();
    const name = params.get("view") ?? (params.get("find") ? "search" : "overview");
    const view = VIEWS.get(name);
    const content = view === undefined ? note("This page has no such view.")
      : isAllowed(view) ? view.render?.({ ...session, params })
      : note(`The ${session.identity.role} role cannot open this view. It needs the reader role.`);
    place.replaceChildren(...el("div", {}, content).childNodes);
    mark(document.body, "data-view", view ? name : "");
    for (const section of document.querySelectorAll("[data-views]")) {
      section.classList.toggle("elsewhere", !section.getAttribute("data-views")?.split(" ").includes(name));
    }
    for (const tab of tabs.children) {
      mark(tab, "aria-current", tab.getAttribute("data-tab") === view?.tab ? "page" : null);
    }
    document.title = [params.get("id") ?? params.get("find"), view?.title, "Nexus"].filter(Boolean).join(" – ");
    onShown(name, params);
    if (byUser) {
      document.querySelector("main")?.focus({ preventScroll: true });
      scrollTo(0, 0);
    }
    await Promise.all([session.firstPolls, settled(place)]);
    if (scrollY > 0 && visit === visits) {
      scrollTo(0, scrollY);
    }
  });
}
