// The text and controls around the diagram.

const selectedMessageNumber = () => {
  const event = trace.events[view.index] || {};
  return ["submitted", "answered"].includes(event.kind) ? undefined : event.number;
};

function renderHeader() {
  const { header } = trace;
  const summary = header.seed === undefined ? header.scenario
    : `${header.servers} ${header.servers === 1 ? "server" : "servers"}, faults: ${header.scenario}, seed ${header.seed}`;
  setTitle(`Chapter ${header.chapter}: ${summary}`);
  byId("command").textContent = header.seat
    ? `S${header.seat} runs your code. The other servers run the reference solution.`
    : header.command || "";
  byId("open-tour").hidden = !hasTour;
  renderFailure();
  byId("scenario").hidden = !byId("failure").hidden;
  byId("scenario-text").textContent = opening.summary ?? "A recording of a Raft cluster.";
}

function renderLegend() {
  const symbols = [
    "✕ lost message", trace.hasLogs && "▾ client request", trace.hasLogs && "▴ response",
    trace.hasLogs && "• entry applied", trace.isSpread && "○ state change",
    trace.hasSnapshots && "▤ snapshot through an index", trace.hasMembership && "◆ new configuration",
  ];
  for (const text of symbols.filter(Boolean)) addElement("span", byId("legend"), "", text);
  byId("log-legend").hidden = !trace.hasLogs;
  byId("membership-legend").hidden = !trace.hasMembership;
}

function makeJumpButtons() {
  byId("jumps").hidden = !landmarks.length;
  for (const { name, key, symbol, color } of landmarks) {
    const group = addElement("span", byId("jumps"), "jump");
    const [previous, next] = [addElement("button", group, "", "◀"), addElement("button", group)];
    setAttributes(previous, { type: "button", "data-key": key.toUpperCase(),
      "aria-label": "Previous " + name, title: `Previous ${name} (Shift-${key.toUpperCase()})` });
    setAttributes(next, { type: "button", "data-key": key, "aria-label": "Next " + name, title: "Next " + name });
    addElement("b", next, "", symbol).style.color = `var(--${color})`;
    next.append(` ${name} ▶ `);
    addElement("kbd", next, "", key);
  }
}

function renderPanels() {
  const event = trace.events[view.index];
  byId("clock").textContent = formatSeconds(clockAt(trace, view.now));
  setAttributes(overview, { "aria-valuenow": Math.round((view.now / (trace.end || 1)) * 100),
    "aria-valuetext": byId("clock").textContent });
  byId("link").href = positionFragment();
  if (!event) return;
  byId("now").textContent = describeEvent(trace, event);
  renderServers(event);
  renderNearbySteps();
}

function renderServers(event) {
  const box = byId("servers");
  box.replaceChildren();
  for (const server of trace.servers) {
    const state = stateAt(server, view.index);
    const row = addElement("div", box, "server");
    if (event.server === server.number) row.classList.add(isFailure(event) ? "broken" : "changed");
    const heading = addElement("div", row, "facts");
    addElement("strong", heading, "", "S" + server.number);
    const status = membershipAt(trace, server.number, view.index);
    if (isScripted(trace, server)) {
      addElement("span", heading, "details", "scripted peer");
      if (status) addMembershipBadge(heading, status);
      continue;
    }
    addElement("span", heading, "role " + state.role, describeRole(state));
    const facts = ["term " + state.term, describeVote(state)];
    if (trace.hasLogs && state.commit !== undefined) {
      facts.push("commitIndex " + state.commit, "lastApplied " + state.applied);
    }
    addElement("span", heading, "details", facts.join(" · "));
    if (status) {
      const line = addElement("div", row, "facts");
      addMembershipBadge(line, status);
      addElement("span", line, "configuration", describeConfiguration(trace, state));
    }
    if (trace.hasLogs) renderLog(row, state.log, state.commit);
    if (state.disk) renderDisk(row, state);
  }
}

function addMembershipBadge(parent, status) {
  addElement("span", parent, "membership " + status.replaceAll(" ", "-"), status);
}

// Shows a server's durable state below its in-memory state, and what a power failure would lose.
function renderDisk(row, state) {
  const { disk } = state;
  const unsynced = state.role === "down" ? "" : describeUnsynced(state);
  // Membership pages need the room for configurations, so they show only what's at risk.
  if (trace.hasMembership && !unsynced) return;
  const box = addElement("div", row, "details");
  if (!trace.hasMembership) box.append(`on disk: term ${disk.term} · ${describeVote(disk)}${unsynced ? " · " : ""}`);
  if (unsynced) addElement("b", box, "unsynced", "a power failure would lose " + unsynced);
  if (!trace.hasMembership) renderLog(row, disk.log, 0);
}

const MAX_CELLS = 12;

// Shows as much of the end of a log as fits. Committed entries have a solid border, and a bar marks
// the commit index.
function renderLog(row, { entries, count, base }, commit) {
  const box = addElement("div", row, "log");
  if (!count) return addElement("span", box, "details", "empty log");
  if (base) addSnapshotBlock(box, base);
  const ellipsis = addElement("span", box, "omitted");
  const cells = [];
  for (let offset = Math.max(base, count - MAX_CELLS); offset < count; offset += 1) {
    if (entries[offset]) cells.push(addLogCell(box, entries[offset], offset + 1, commit));
  }
  for (;;) {
    const omitted = count - base - cells.length;
    ellipsis.textContent = omitted ? `… ${omitted} ${base ? "more" : "earlier"}` : "";
    if (cells.length <= 1 || box.scrollWidth <= box.clientWidth) break;
    cells.shift().remove();
  }
}

function makeFilters() {
  const box = byId("filters");
  const add = (text, selection, value) => {
    const label = addElement("label", box);
    const checkbox = Object.assign(addElement("input", label), { type: "checkbox", checked: selection.has(value) });
    label.append(" " + text);
    checkbox.addEventListener("change", () => {
      if (checkbox.checked) selection.add(value);
      else selection.delete(value);
      findSteps(isShown);
      refresh();
    });
  };
  for (const [kind, text] of KINDS) add(text, view.kinds, kind);
  for (const server of trace.servers) add("S" + server.number, view.servers, server.number);
}
