"use strict";
// DOM helpers shared by all pages.

const byId = (id) => document.getElementById(id);

// Appends a new element to `parent`. Pages create elements once and then update them in place, so
// a redraw doesn't steal the focus or interrupt a click.
function addElement(tag, parent, className, text) {
  const element = document.createElementNS(parent.namespaceURI, tag);
  if (className) element.setAttribute("class", className);
  if (text !== undefined) element.textContent = text;
  parent.append(element);
  return element;
}

// Appends the block that stands in for the compacted prefix of a log.
function addSnapshotBlock(parent, last) {
  addElement("span", parent, "snapshot", `snapshot through ${last}`).title =
    `The entries through index ${last} have been compacted into a snapshot.`;
}

// Returns the name of a term's color in base.css. Only term 0 is gray.
const termColorName = (term) => "t" + (term === 0 ? 0 : 1 + ((term - 1) % 7));

// Splits a command such as "once 3 8 6 put x 1" into its `operation` and its `session`, if any.
function splitCommand(command) {
  const [, client, number, operation = command] = /^once (\d+) (\d+) \d+ (.*)/s.exec(command) ?? [];
  return { operation, session: client && `client ${client}, command ${number}` };
}

// Appends a log entry's cell, marking whether the entry is committed.
function addLogCell(parent, entry, index, commitIndex) {
  const cell = addElement("span", parent, "cell " + termColorName(entry.term));
  if (parseConfiguration(entry.command)) cell.classList.add("configuration");
  if (index <= commitIndex) cell.classList.add("committed");
  if (index === commitIndex) cell.classList.add("end");
  addElement("small", cell, "", `#${index} term ${entry.term} `);
  const { operation, session } = splitCommand(entry.command);
  cell.append(operation);
  if (session) addElement("small", cell, "", " " + session);
  const status = index <= commitIndex ? "committed" : "not known to be committed";
  cell.title = `index ${index}, term ${entry.term}, ${status}: ${entry.command}`;
  // Only the border shows the status, so a screen reader needs it spelled out.
  setAttributes(cell, { role: "img", "aria-label": cell.title });
  return cell;
}

function setAttributes(element, attributes) {
  for (const [name, value] of Object.entries(attributes)) {
    if (element.getAttribute(name) !== String(value)) element.setAttribute(name, value);
  }
}

function setText(element, text) {
  if (element.textContent !== text) element.textContent = text;
}
