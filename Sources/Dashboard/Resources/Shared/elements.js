"use strict";
// Elements of a page, by their ids, and made in its parts.

const at = (id) => document.getElementById(id);

// What is drawn is made once and changed in place: what has the focus, or is being clicked, stays.
function make(tag, parent, className, words) {
  const element = document.createElementNS(parent.namespaceURI, tag);
  if (className) element.setAttribute("class", className);
  if (words !== undefined) element.textContent = words;
  parent.append(element);
  return element;
}

// What stands in front of a log whose first entries are in a snapshot.
function makeSnapshot(parent, last) {
  make("span", parent, "snapshot", `snapshot up to ${last}`).title =
    `The entries up to index ${last} are no longer in the log: a snapshot has what they led to.`;
}

function set(element, attributes) {
  for (const [name, value] of Object.entries(attributes)) {
    if (element.getAttribute(name) !== String(value)) element.setAttribute(name, value);
  }
}

function say(element, words) {
  if (element.textContent !== words) element.textContent = words;
}
