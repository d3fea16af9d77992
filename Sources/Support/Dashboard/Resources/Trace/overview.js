// Draws the whole run in miniature: its landmarks, each server's terms, and the visible range.

const overview = byId("overview");
const OVERVIEW_TOP = 18, OVERVIEW_ROW = 5;
const overviewHeight = OVERVIEW_TOP + Math.max(4, trace.servers.length) * OVERVIEW_ROW + 3;
const wholeRun = trace.servers.map((server) => (isScripted(trace, server) ? [] : phasesOf(server, 0, trace.end)));
const overviewX = (time) => LEFT + (time / (trace.end || 1)) * (view.width - LEFT - RIGHT);
const overviewTime = (x) => ((x - LEFT) / (view.width - LEFT - RIGHT)) * trace.end;

// The landmarks that have room for a symbol, each with its position `x`.
let overviewSymbols = [];

function resizeOverview() {
  sizeCanvas(overview, overviewHeight);
  // Rare kinds go first, so that a hundred snapshots can't hide the only crash.
  overviewSymbols = [];
  for (const kind of [...landmarks].sort((a, b) => a.indexes.length - b.indexes.length)) {
    for (const index of kind.indexes) {
      const event = trace.events[index];
      // The rows below already show candidates and restarts.
      if (isElection(event) || event.kind === "started") continue;
      const x = overviewX(event.time);
      const neighbor = (at) => overviewSymbols.find((other) => Math.abs(other.x - at) < 12);
      // A symbol moves aside for one of another kind.
      const other = neighbor(x);
      const shifted = other && other.kind !== kind ? other.x + (x < other.x ? -12 : 12) : x;
      if (!neighbor(shifted)) overviewSymbols.push({ kind, index, x: shifted });
    }
  }
}

// Returns the symbol at a point of the overview, if any.
const overviewSymbolAt = (x, y) =>
  (y < OVERVIEW_TOP ? overviewSymbols.find((symbol) => Math.abs(symbol.x - x) <= 6) : undefined);

function drawOverview() {
  const pen = overview.getContext("2d");
  const fill = (color, start, end, y, height) => {
    pen.fillStyle = color;
    pen.fillRect(overviewX(start), y, Math.max(1.5, overviewX(end) - overviewX(start)), height);
  };
  const write = (text, x, y, color, style, align = "left") => {
    Object.assign(pen, { fillStyle: color, font: fontOf(style), textAlign: align });
    pen.fillText(text, x, y);
  };
  pen.clearRect(0, 0, view.width, overviewHeight);
  write("Whole run", 8, 17, view.colors.text, "600 12px");
  write(trace.isSpread ? `${trace.events.length} events` : formatSeconds(trace.end), 8, 32, view.colors.muted, "11px");
  wholeRun.forEach((phases, row) => {
    for (const { role, term, start, end } of phases) {
      if (role === "down") continue;
      fill(role === "follower" ? termColor(term) : roleColor(role), start, end,
        OVERVIEW_TOP + row * OVERVIEW_ROW, OVERVIEW_ROW - 1);
    }
  });
  const [left, right] = [Math.max(0, view.start), Math.min(trace.end, view.start + view.span)].map(overviewX);
  Object.assign(pen, { strokeStyle: view.colors.append, lineWidth: 2 });
  pen.strokeRect(left, OVERVIEW_TOP - 2, Math.max(3, right - left), overviewHeight - OVERVIEW_TOP);
  for (const { kind, x } of overviewSymbols) write(kind.symbol, x, 13, view.colors[kind.color], "700 12px", "center");
  const violation = trace.events[trace.violationIndex];
  if (violation) fill(view.colors.error, violation.time, violation.time, 0, overviewHeight);
  fill(view.colors.cursor, view.now, view.now, OVERVIEW_TOP - 3, overviewHeight);
}
