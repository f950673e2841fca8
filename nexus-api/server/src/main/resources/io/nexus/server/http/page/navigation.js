// Keeps the current view in the URL's query, as in ?view=pool&id=homes. A search is ?find=TEXT.

/** @typedef {Record<string, string | undefined>} Target the parameters of a view's URL; empty ones are left out */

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
  if (url !== (location.search || "?")) {
    history.pushState(null, "", url);
  }
  listener(new URLSearchParams(url), true);
}

/**
 * Calls `show` for the current URL, and again after each link to a view and each step through the browser's history.
 *
 * @param {(params: URLSearchParams, byUser: boolean) => void} show
 */
export function onNavigate(show) {
  listener = show;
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
