// Elements are made here and nowhere else. What comes from the cluster goes in as text and is never read as markup.

const SVG = "http://www.w3.org/2000/svg";

function fill(node, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === "function") {
      node.addEventListener(name, value);
    } else if (value !== undefined && value !== null && value !== false) {
      node.setAttribute(name, value === true ? "" : value);
    }
  }
  node.append(...children.flat(Infinity).filter((child) => child !== undefined && child !== null && child !== "" && child !== false && child !== 0));
  return node;
}

/** An element. Attributes that are functions listen to the event of their name. */
export function el(name, attributes = {}, ...children) {
  return fill(document.createElement(name), attributes, children);
}

/** The same for a part of a picture. */
export function shape(name, attributes = {}, ...children) {
  return fill(document.createElementNS(SVG, name), attributes, children);
}

/** Changes the text only if it is another one: a reader's selection and a screen reader's place stay. */
export function say(node, text) {
  if (node.textContent !== String(text)) {
    node.textContent = text;
  }
}

/** Changes an attribute only if it is another one; null takes it away. */
export function mark(node, name, value) {
  if (value === null) {
    node.removeAttribute(name);
  } else if (node.getAttribute(name) !== String(value)) {
    node.setAttribute(name, value);
  }
}

/**
 * Makes the children of a parent those of the items, in their order. A child that is there already under its key is
 * brought up to date and not made anew, so that focus and selection stay.
 */
export function keep(parent, items, keyOf, make, update = () => {}) {
  const wanted = new Map(items.map((item) => [String(keyOf(item)), item]));
  const there = new Map();
  for (const child of [...parent.children]) {
    if (wanted.has(child.dataset.key)) {
      there.set(child.dataset.key, child);
    } else {
      child.remove();
    }
  }
  let next = parent.firstElementChild;
  for (const [key, item] of wanted) {
    const child = there.get(key) ?? make(item);
    child.dataset.key = key;
    update(child, item);
    if (child === next) {
      next = next.nextElementSibling;
    } else {
      parent.insertBefore(child, next);
    }
  }
}
