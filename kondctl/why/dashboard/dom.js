// Views describe elements as values, and `render` changes the document only where it differs from them.
// So focus, scroll positions and selected text outlive an update. Strings only ever become text nodes and attributes.
import {printable} from "./words.js";

const SVG_TAGS = new Set(["svg", "path"]);
const described = new WeakMap(); // for each element, the attributes that it was last given

/**
 * Describes an element. The attribute `key` identifies it among its siblings, and `style` is an object.
 * Children are descriptions, strings, or arrays of them. An attribute or a child that is `false` is left out.
 */
export const h = (tag, attributes, ...children) => ({tag, attributes, children});

export function render(parent, children) {
  const wanted = withKeys([children].flat(Infinity));
  const existing = new Map();
  for (const node of [...parent.childNodes]) {
    if (wanted.has(node.renderKey)) existing.set(node.renderKey, node);
    else node.remove();
  }
  let next = parent.firstChild;
  for (const [key, child] of wanted) {
    const node = existing.get(key) || Object.assign(create(child), {renderKey: key});
    if (child.tag) updateElement(node, child);
    else updateText(node, printable(String(child)));
    // A node that moves loses focus and selection, so the others move instead.
    if (node !== next && isInUse(node)) {
      while (next !== node) {
        next = next.nextSibling;
        parent.append(next.previousSibling);
      }
    }
    if (node === next) next = node.nextSibling;
    else parent.insertBefore(node, next);
  }
}

function withKeys(children) {
  const keyed = new Map();
  const counts = new Map();
  for (const child of children.filter(one => one !== false && one !== "")) {
    const kind = child.tag ? `${child.tag} ${child.attributes.key || ""}` : "text";
    counts.set(kind, (counts.get(kind) || 0) + 1);
    keyed.set(`${counts.get(kind)} ${kind}`, child);
  }
  return keyed;
}

function create({tag}) {
  if (!tag) return document.createTextNode("");
  return SVG_TAGS.has(tag) ? document.createElementNS("http://www.w3.org/2000/svg", tag) : document.createElement(tag);
}

const isInUse = node => node.isConnected && (node.contains(document.activeElement) || node.contains(getSelection().anchorNode));

function updateElement(element, {attributes, children}) {
  const before = described.get(element) || {};
  for (const name of Object.keys({...before, ...attributes})) {
    const value = name in attributes && attributes[name];
    if (name === "key" || value === before[name]) continue;
    if (value === false) element.removeAttribute(name);
    else if (name === "style") Object.assign(element.style, value); // the Content-Security-Policy forbids the attribute
    else element.setAttribute(name, printable(String(value)));
  }
  described.set(element, attributes);
  render(element, children);
}

/** Replaces only the part that differs, such as an age. A selection in the rest stays. */
function updateText(node, text) {
  const old = node.data;
  if (old === text) return;
  const shorter = Math.min(old.length, text.length);
  let start = 0;
  let end = 0;
  while (start < shorter && old[start] === text[start]) start++;
  while (start + end < shorter && old[old.length - 1 - end] === text[text.length - 1 - end]) end++;
  node.replaceData(start, old.length - start - end, text.slice(start, text.length - end));
}
