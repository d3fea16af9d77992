// Draws the messages of the sequence diagram.

function arrowStyle(message) {
  if (message.kind === "heartbeat") return { color: view.colors.heartbeat, width: 1 };
  if (message.kind === "InstallSnapshot") return { color: view.colors.append, width: 4 };
  return { color: view.colors[message.body.kind.includes("Vote") ? "vote" : "append"], width: 1.8 };
}

// Returns an arrow's endpoints. A message that's lost immediately still gets a short arrow. If a
// message is in flight when the run ends, its arrow stops before reaching the receiver.
function arrowLine(arrow) {
  const { message } = arrow;
  const [y1, y2] = [laneY(message.from), laneY(message.to)];
  const x1 = timeToX(arrow.start);
  if (arrow.outcome === "arrives") return [x1, y1, timeToX(arrow.end), y2];
  if (!arrow.isLost) return [x1, y1, timeToX(arrow.end), y1 + (y2 - y1) * 0.6];
  const end = arrow.end > arrow.start ? timeToX(arrow.end) : x1 + 14;
  // Keep the cross between two lanes, where it can't be mistaken for a crash.
  const gaps = Math.abs(message.to - message.from) || 1;
  const fraction = arrow.end > arrow.start ? 1 - 0.3 / gaps : 0.5 / gaps;
  return [x1, y1, x1 + (end - x1) * fraction, y1 + (y2 - y1) * fraction];
}

function shownArrows() {
  const { arrows, longestFlight } = trace;
  const first = findLastIndex(arrows, (arrow) => arrow.start < view.start - longestFlight) + 1;
  const last = findLastIndex(arrows, (arrow) => arrow.start <= view.start + view.span);
  return arrows.slice(first, last + 1).filter((arrow) => arrow.end >= view.start && isArrowShown(arrow));
}

function drawArrows(arrows) {
  // When zoomed out, draw only one arrow per pixel, route, and kind.
  const isZoomedOut = arrows.length > 1500;
  const drawnKeys = new Set();
  for (const arrow of arrows) {
    if (isZoomedOut) {
      const key = `${Math.round(timeToX(arrow.start))} ${arrow.message.from} ${arrow.message.to} ${arrow.message.kind}`;
      if (drawnKeys.has(key)) continue;
      drawnKeys.add(key);
    }
    drawArrow(arrow, isZoomedOut);
  }
}

const isViolatingArrow = ({ message }) =>
  message.number !== undefined && trace.events[trace.violationIndex]?.number === message.number;

function drawArrow(arrow, isZoomedOut) {
  const [x1, y1, x2, y2] = arrowLine(arrow);
  const isSelected = arrow === view.hovered || arrow.message.number === selectedMessageNumber();
  const isViolating = isViolatingArrow(arrow);
  const { color, width } = arrowStyle(arrow.message);
  const strokeColor = isViolating ? view.colors.error : color;
  const dash = arrow.message.answers === undefined ? [] : [5, 3];
  drawLine(x1, y1, x2, y2, strokeColor, isSelected || isViolating ? Math.max(3.5, width + 1) : width, dash);
  if (isZoomedOut) return;
  if (arrow.isLost) return drawCross(x2, y2, strokeColor);
  if (arrow.outcome === "arrives") drawArrowhead(x2, y2, Math.atan2(y2 - y1, x2 - x1), strokeColor);
  if (view.now > arrow.start && view.now < arrow.end) {
    const fraction = (view.now - arrow.start) / (arrow.end - arrow.start);
    context.fillStyle = strokeColor;
    context.beginPath();
    context.arc(x1 + (x2 - x1) * fraction, y1 + (y2 - y1) * fraction, 4, 0, 7);
    context.fill();
  }
}

function fillPolygon(points, color) {
  context.fillStyle = color;
  context.beginPath();
  for (const [x, y] of points) context.lineTo(x, y);
  context.fill();
}

function drawArrowhead(x, y, angle, color) {
  const corner = (turn) => [x - 9 * Math.cos(angle + turn), y - 9 * Math.sin(angle + turn)];
  fillPolygon([[x, y], corner(-0.4), corner(0.4)], color);
}

function drawCross(x, y, color) {
  occupied.push({ left: x - 5, right: x + 5, top: y - 5, bottom: y + 5 });
  drawLine(x - 5, y - 5, x + 5, y + 5, color, 2.5);
  drawLine(x - 5, y + 5, x + 5, y - 5, color, 2.5);
}

// Labels the arrows that there's room for, starting with the selected one and ending with replies
// to heartbeats.
function labelArrows(arrows) {
  const rank = ({ message }) => (message.number === selectedMessageNumber() ? 0
    : 1 + (message.answers === undefined ? 0 : 1) + (message.kind === "heartbeat" ? 2 : 0));
  for (const arrow of [...arrows].sort((a, b) => rank(a) - rank(b))) {
    const [x1, y1, x2, y2] = arrowLine(arrow);
    // Try points along the arrow, starting near its tip.
    const length = Math.abs(y2 - y1) || 1;
    const distances = arrow.isLost ? [0, 14, 28] : [19, 33, 47];
    const positions = distances.filter((distance) => distance < length).flatMap((distance) => {
      const [x, y] = [x2 + (x1 - x2) * distance / length, y2 + (y1 - y2) * distance / length + 4];
      return [[x + 8, y], [x - 8, y, "right"]];
    });
    const color = isViolatingArrow(arrow) ? view.colors.error : arrowStyle(arrow.message).color;
    placeLabel(messageLabel(arrow.message), color, "11px", positions);
  }
}
