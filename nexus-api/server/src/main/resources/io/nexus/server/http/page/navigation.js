// Keeps the current view in the URL's query, as in ?view=pool&id=homes. A search is ?find=TEXT.

/** @typedef {Record<string, string | undefined>} Target the parameters of a view's URL; empty ones are left out */

/**
 * What the browser's history keeps of a view besides its URL, so that a step back returns to the same place.
 *
 * @typedef {{scrollY?: number, poolFilter?: string, poolRows?: number}} Place
 */

/** @type {(params: URLSearchParams, byUser: boolean) => void} */
let listener = () => {};

/** @param {Target} target */
export function href(target) {
  const params = new URLSearchParams();
  for (const [name, value] of Object.entries(target)) {
    if (value) {
      params.set(name, value);
    }
  }
  return `?${params}`;
}

/**
 * Opens a view. Opening the current view again reloads its data.
 *
 * @param {Target} target
 */
export function go(target) {
  const url = href(target);
  if (url === (location.search || "?")) {
    history.replaceState(null, "");
  } else {
    remember({ scrollY });
    history.pushState(null, "", url);
  }
  listener(new URLSearchParams(url), true);
}

/** @param {Place} place */
export function remember(place) {
  history.replaceState({ ...history.state, ...place }, "");
}

/** @returns {Place} empty for a view that the user has just opened */
export const remembered = () => history.state ?? {};

/**
 * Calls `show` for the current URL, and again after each link to a view and each step through the browser's history.
 *
 * @param {(params: URLSearchParams, byUser: boolean) => void} show
 */
export function onNavigate(show) {
  listener = show;
  history.scrollRestoration = "manual"; // the browser would scroll before the view's content has arrived
  addEventListener("scrollend", () => document.querySelector("[aria-busy]") ?? remember({ scrollY }));
  document.addEventListener("click", (event) => {
    const anchor = event.target instanceof Element ? event.target.closest("a[href^='?']") : null;
    if (anchor instanceof HTMLAnchorElement && !(event.ctrlKey || event.metaKey || event.shiftKey || event.altKey)) {
      event.preventDefault();
      go(Object.fromEntries(new URLSearchParams(anchor.search)));
    }
  });
  addEventListener("popstate", () => show(new URLSearchParams(location.search), true));
  show(new URLSearchParams(location.search), false);
}
