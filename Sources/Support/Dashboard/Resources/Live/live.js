// Drawing, selection, and commands, shared by the cluster and simulation dashboards.

const selected = new Set();

function draw() {
  if (!cluster.servers.length) return;
  if (serverElements.length !== cluster.servers.length) {
    buildRing(cluster.servers.length, { onSelect: toggleSelection });
    buildLogs(cluster.servers.length);
  }
  cluster.servers.forEach((server, index) => drawServer(server, index, selected.has(index + 1)));
  cluster.servers.forEach(drawOwner);
  links.forEach(drawLink);
  drawStore();
  // Chapter 3's servers have no logs, and a server that's down reports no commit index.
  if (cluster.servers.some((server) => (server.view.commit ?? null) !== null)) byId("contents").hidden = false;
  cluster.servers.forEach(drawLog);
  const names = [...selected].sort().map((number) => "S" + number);
  if (byId("selection")) setText(byId("selection"), names.length ? names.join(", ") + ":" : "none selected");
}

// In a cluster with several answers, a server's name says whose code it runs.
const nameOf = ({ view }) => `S${view.server}` + (view.owner ? ` (${view.owner})` : "");

function drawOwner(server, index) {
  if (!server.view.owner) return;
  const { group, lines } = serverElements[index];
  // Only a few letters fit in the circle. The server's log shows the whole name.
  const letters = [...server.view.owner];
  setText(lines[0], `S${server.view.server} ${letters.length > 5 ? letters.slice(0, 4).join("") + "…" : server.view.owner}`);
  setAttributes(group, { "aria-label": group.getAttribute("aria-label").replace(/^S\d+/, () => nameOf(server)) });
  const row = byId("logs").children[index];
  row.classList.add("has-owner");
  setText(row.firstChild, nameOf(server));
}

function toggleSelection(number) {
  if (number > cluster.servers.length) return;
  if (!selected.delete(number)) selected.add(number);
  draw();
}

function renderLeaderStatus() {
  byId("status").className = "";
  const leaders = cluster.servers.filter((server) => server.view.state === "leader");
  setText(byId("status"), leaders.length
    ? leaders.map((leader) => `${nameOf(leader)} is the leader in term ${leader.view.term}`).join(", ") + "."
    : "There's no leader.");
}

// MARK: Commands

function showResult(succeeded, text) {
  byId("result").className = succeeded ? "success" : "error";
  byId("result").textContent = (succeeded ? "✓ " : "✗ ") + text;
}

// Sends a command line to the workbook. `label` describes the command in the status area.
async function sendCommand(line, label = line) {
  byId("result").className = "";
  byId("result").textContent = "… " + label;
  const result = await postCommand(line);
  if (result.error) showResult(false, result.error);
  else showResult(result.ok, `${label}: ${result.said.join("\n")}`);
}

// Builds a command for the selected servers and passes it to `execute`.
function applyToSelection(verb, execute, suffix = "") {
  if (selected.size) return execute(`${verb} ${[...selected].sort().join(",")}${suffix}`);
  return showResult(false, "Select servers first by clicking them or pressing their numbers.");
}

// Maps each key to its action. A button names its key in the `data-key` attribute.
const actions = {
  Escape: () => { selected.clear(); draw(); },
  "/": () => byId("key").focus(),
};

// Returns the actions that inject faults. Each passes its command to `execute`.
const serverActions = (execute) => ({
  k: () => applyToSelection("kill", execute),
  r: () => applyToSelection("restart", execute),
  p: () => applyToSelection("pause", execute),
  u: () => applyToSelection("resume", execute),
  c: () => applyToSelection("partition", execute),
  s: () => applyToSelection("slow", execute, " 200"),
  e: () => applyToSelection("elect", execute),
  h: () => execute("heal"),
});

function addListeners() {
  window.addEventListener("resize", draw);
  for (const button of document.querySelectorAll("[data-key]")) {
    button.addEventListener("click", () => actions[button.dataset.key]());
  }
  document.addEventListener("keydown", (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    if (event.target.matches?.("input:not([type=range]), select")) {
      if (event.key === "Escape") event.target.blur();
      return;
    }
    if (event.key === " " && event.target.tagName === "BUTTON") return;
    if (/^[1-9]$/.test(event.key)) toggleSelection(Number(event.key));
    else if (Object.hasOwn(actions, event.key)) actions[event.key]();
    else return;
    event.preventDefault();
  });
}
