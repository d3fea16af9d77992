// The panels around the diagram, and keyboard and pointer input.

const selectedMessageNumber = () => {
  const event = trace.events[view.index] || {};
  return ["submitted", "answered"].includes(event.kind) ? undefined : event.number;
};

function renderPanels() {
  const event = trace.events[view.index];
  byId("clock").textContent = formatSeconds(view.now);
  byId("slider").value = view.now;
  byId("link").href = "#t=" + (view.now / 1e9).toFixed(6);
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
    addElement("strong", row, "", "S" + server.number);
    addElement("span", row, "role " + state.role, state.paused ? "paused" : state.role);
    const facts = ["term " + state.term, describeVote(state)];
    if (trace.hasLogs && state.commit !== undefined) {
      facts.push("commitIndex " + state.commit, "lastApplied " + state.applied);
    }
    addElement("span", row, "details", facts.join(" · "));
    renderLog(row, state.log, state.commit);
    if (state.disk) renderDisk(row, state);
  }
}

// Shows a server's durable state below its in-memory state, and what a power failure would lose.
function renderDisk(row, state) {
  const { disk } = state;
  addElement("span", row, "disk", "disk");
  const unsynced = state.role === "down" ? "" : describeUnsynced(state);
  const box = addElement("span", row, "details", `term ${disk.term} · ${describeVote(disk)}`);
  if (unsynced) addElement("b", box, "unsynced", " · a power failure would lose " + unsynced);
  renderLog(row, disk.log, 0);
}

// Shows the tail of a log. Committed entries have a solid border, and a bar marks the commit index.
function renderLog(row, { entries, count, base }, commit) {
  if (!count) return;
  const box = addElement("div", row, "log");
  if (base) addSnapshotBlock(box, base);
  const availableWidth = byId("servers").clientWidth - (base ? 400 : 250);
  const first = Math.max(base, count - Math.max(1, Math.floor(availableWidth / 94)));
  if (first > base) addElement("span", box, "", `… ${first - base} ${base ? "more" : "earlier"}`);
  for (let offset = first; offset < count; offset += 1) {
    const entry = entries[offset];
    if (!entry) continue;
    const cell = addLogCell(box, entry, offset + 1, commit);
    cell.style.background = termColor(entry.term);
    cell.title = `index ${offset + 1}, term ${entry.term}: ${entry.command}`;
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

function hover(event) {
  const x = event.offsetX, y = event.offsetY;
  let nearest = null, distance = 7;
  for (const arrow of shownArrows()) {
    const arrowDistance = distanceTo(arrowLine(arrow), x, y);
    if (arrowDistance < distance) [nearest, distance] = [arrow, arrowDistance];
  }
  const tip = byId("tip");
  tip.hidden = !nearest;
  if (nearest) {
    tip.textContent = messageTooltip(nearest);
    tip.style.left = Math.min(x + 14, Math.max(0, view.width - 390)) + "px";
    tip.style.top = y + 16 + "px";
  }
  if (nearest !== view.hovered) {
    view.hovered = nearest;
    refresh();
  }
}

function distanceTo([x1, y1, x2, y2], x, y) {
  const length = (x2 - x1) ** 2 + (y2 - y1) ** 2 || 1;
  const fraction = Math.max(0, Math.min(1, ((x - x1) * (x2 - x1) + (y - y1) * (y2 - y1)) / length));
  return Math.hypot(x - x1 - fraction * (x2 - x1), y - y1 - fraction * (y2 - y1));
}

function addPointerListeners() {
  let drag = null;
  canvas.addEventListener("pointerdown", (event) => {
    drag = { x: event.offsetX, start: view.start, hasMoved: false };
    canvas.setPointerCapture(event.pointerId);
  });
  canvas.addEventListener("pointermove", (event) => {
    if (!drag) return hover(event);
    const delta = event.offsetX - drag.x;
    if (Math.abs(delta) > 3) drag.hasMoved = true;
    scrollToTime(drag.start - (delta / (view.width - LEFT - RIGHT)) * view.span);
  });
  canvas.addEventListener("pointerup", (event) => {
    const wasClick = drag && !drag.hasMoved;
    drag = null;
    if (!wasClick) return;
    if (view.hovered && view.hovered.index !== undefined) goTo(view.hovered.index);
    else goToTime(xToTime(event.offsetX));
    updateURL();
  });
  canvas.addEventListener("pointerleave", () => { byId("tip").hidden = true; });
  canvas.addEventListener("wheel", (event) => {
    event.preventDefault();
    if (event.shiftKey || Math.abs(event.deltaX) > Math.abs(event.deltaY)) {
      scrollToTime(view.start + ((event.deltaX || event.deltaY) / 800) * view.span);
    } else {
      zoom(event.deltaY > 0 ? 1.2 : 1 / 1.2, xToTime(event.offsetX));
    }
  }, { passive: false });
}

const KEYS = {
  ArrowLeft: () => step(-1), ArrowRight: () => step(1), " ": () => play(!view.playing),
  Home: goToStart, End: () => goTo(trace.events.length - 1), v: goToViolation,
  "+": () => zoom(1 / 1.5), "=": () => zoom(1 / 1.5), "-": () => zoom(1.5),
};

function addListeners() {
  document.addEventListener("keydown", (event) => {
    const isTyping = /^(INPUT|SELECT)$/.test(event.target.tagName) && event.target !== byId("slider");
    const isButton = event.target.tagName === "BUTTON" && event.key === " ";
    if (isTyping || isButton || event.ctrlKey || event.metaKey || event.altKey) return;
    const action = KEYS[event.key];
    if (!action) return;
    event.preventDefault();
    action();
    updateURL();
  });
  const buttonKeys = { first: "Home", back: "ArrowLeft", play: " ", forward: "ArrowRight",
    last: "End", jump: "v", in: "+", out: "-" };
  for (const [id, key] of Object.entries(buttonKeys)) {
    byId(id).addEventListener("click", withURLUpdate(KEYS[key]));
  }
  addSliderListeners();
  window.addEventListener("resize", resizeCanvas);
  matchMedia("(prefers-color-scheme: dark)").addEventListener("change", resizeCanvas);
  addPointerListeners();
}

function initialize() {
  const { header } = trace;
  const summary = header.seed === undefined ? header.scenario
    : `${header.servers} ${header.servers === 1 ? "server" : "servers"}, faults: ${header.scenario}, seed ${header.seed}`;
  setTitle(`Chapter ${header.chapter}: ${summary}`);
  byId("command").textContent = header.seat
    ? `S${header.seat} runs your code. The other servers run the reference solution.`
    : header.command || "";
  renderFailure();
  byId("legend").textContent = "A lane's line is thin for a follower, dashed for a candidate, and thick for a leader. "
    + "Dashed arrows are replies, and ✗ marks a lost message. ◷ timer fires, ▾ client request, "
    + "▴ response, • entry applied. Solid log cells are entries that the server knows are committed."
    + (trace.hasSnapshots ? " ▤ 12 means that the server compacts its log through index 12. "
      + "The widest arrows carry a leader's snapshot." : "");
  byId("slider").max = trace.end;
  view.span = Math.min(view.span * canvas.clientWidth / 1200, Math.max(20 * MILLISECOND, trace.end * 1.05));
  makeFilters();
  findSteps(isShown);
  addListeners();
  resizeCanvas();
  const initialIndex = trace.violationIndex >= 0 ? trace.violationIndex : trace.events.findIndex((event) => event.time > 0);
  if (!goToURLPosition()) goTo(Math.max(0, initialIndex));
}

initialize();
