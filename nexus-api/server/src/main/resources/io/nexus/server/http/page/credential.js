// Keeps the API key for this browser tab. The key is never put in a URL or a cookie.

const KEY_ITEM = "nexus.apiKey";
const NOTICE_ITEM = "nexus.signInNotice";

/** The key is also held here, because a browser may block sessionStorage. */
let apiKey = take(KEY_ITEM);
store(KEY_ITEM, apiKey);

/**
 * Removes an item from sessionStorage and returns it, or "" if there is none.
 *
 * @param {string} name
 */
function take(name) {
  try {
    const value = sessionStorage.getItem(name) ?? "";
    sessionStorage.removeItem(name);
    return value;
  } catch {
    return "";
  }
}

/**
 * @param {string} name
 * @param {string} value "" removes the item
 */
function store(name, value) {
  try {
    if (value === "") {
      sessionStorage.removeItem(name);
    } else {
      sessionStorage.setItem(name, value);
    }
  } catch {
    // Without sessionStorage, the key lasts until the page is reloaded.
  }
}

export function hasApiKey() {
  return apiKey !== "";
}

/** @param {string} key "" forgets the key */
export function setApiKey(key) {
  apiKey = key;
  store(KEY_ITEM, key);
}

/** @returns {Record<string, string>} the request headers that carry the key, if there is one */
export function authorization() {
  return apiKey === "" ? {} : { Authorization: `Bearer ${apiKey}` };
}

let signingOut = false;

/**
 * Forgets the key and reloads the page, which discards all data that the credential has read.
 *
 * @param {string} notice the text for the sign-in form, or ""
 */
export function signOut(notice) {
  if (!signingOut) {
    signingOut = true;
    setApiKey("");
    store(NOTICE_ITEM, notice);
    location.replace(location.pathname);
  }
}

/** Returns the notice of the last {@link signOut}, once. */
export function takeNotice() {
  return take(NOTICE_ITEM);
}
