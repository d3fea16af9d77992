// Keyboard and pointer input, and the page's startup.

// Returns a pointer's position in drawing units.
const pointOf = (event) => ({ x: event.offsetX / view.scale, y: event.offsetY / view.scale });

function hover(event) {
  const { x, y } = pointOf(event);
  let nearest = null, distance = 7;
  for (const arrow of shownArrows()) {
    const arrowDistance = distanceTo(arrowLine(arrow), x, y);
    if (arrowDistance < distance) [nearest, distance] = [arrow, arrowDistance];
  }
  const tip = byId("tip");
  tip.hidden = !nearest;
  if (nearest) {
    tip.textContent = messageTooltip(trace, nearest);
    tip.style.left = Math.min(x + 14, Math.max(0, view.width - 390)) * view.scale + "px";
    tip.style.top = (y + 16) * view.scale + "px";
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
    drag = { x: pointOf(event).x, start: view.start, hasMoved: false };
    canvas.setPointerCapture(event.pointerId);
  });
  canvas.addEventListener("pointermove", (event) => {
    if (!drag) return hover(event);
    const delta = pointOf(event).x - drag.x;
    if (Math.abs(delta) > 3) drag.hasMoved = true;
    scrollToTime(drag.start - (delta / (view.width - LEFT - RIGHT)) * view.span);
  });
  canvas.addEventListener("pointerup", (event) => {
    const wasClick = drag && !drag.hasMoved;
    drag = null;
    if (!wasClick) return;
    if (view.hovered && view.hovered.index !== undefined) goTo(view.hovered.index);
    else goToTime(xToTime(pointOf(event).x));
    updateURL();
  });
  canvas.addEventListener("pointerleave", () => { byId("tip").hidden = true; });
  canvas.addEventListener("wheel", (event) => {
    event.preventDefault();
    if (event.shiftKey || Math.abs(event.deltaX) > Math.abs(event.deltaY)) {
      scrollToTime(view.start + ((event.deltaX || event.deltaY) / 800) * view.span);
    } else {
      zoom(event.deltaY > 0 ? 1.2 : 1 / 1.2, xToTime(pointOf(event).x));
    }
  }, { passive: false });
}

// Clicking a symbol in the overview jumps to its event. Clicking or dragging elsewhere seeks.
function addOverviewListeners() {
  let isDragging = false;
  overview.addEventListener("pointerdown", (event) => {
    const { x, y } = pointOf(event);
    const symbol = overviewSymbolAt(x, y);
    if (symbol) return goTo(symbol.index);
    isDragging = true;
    goToTime(overviewTime(x));
    overview.setPointerCapture(event.pointerId);
  });
  overview.addEventListener("pointermove", (event) => {
    const { x, y } = pointOf(event);
    const symbol = overviewSymbolAt(x, y);
    overview.title = symbol ? describeEvent(trace, trace.events[symbol.index]) : "";
    if (isDragging) goToTime(overviewTime(x));
  });
  overview.addEventListener("pointerup", withURLUpdate(() => { isDragging = false; }));
  overview.addEventListener("pointercancel", () => { isDragging = false; });
}

const KEYS = {
  ArrowLeft: () => step(-1), ArrowRight: () => step(1), " ": () => play(!view.playing),
  Home: goToStart, End: () => goTo(trace.events.length - 1), v: goToKeyEvent,
  PageUp: () => goToTime(view.now - view.span / 2), PageDown: () => goToTime(view.now + view.span / 2),
  "+": () => zoom(1 / 1.5), "=": () => zoom(1 / 1.5), "-": () => zoom(1.5),
};
for (const kind of landmarks) {
  KEYS[kind.key] = () => jump(kind, 1);
  KEYS[kind.key.toUpperCase()] = () => jump(kind, -1);
}
if (hasTour) KEYS.t = () => openTour();

// Shows the view and the position that the URL asks for.
function followURL() {
  const stop = new URLSearchParams(location.hash.slice(1)).get("stop");
  if (hasTour && (stop !== null || (isTourScenario && !location.hash))) return openTour(parseInt(stop, 10) - 1);
  if (isTourOpen()) showView("timeline");
  goToURLPosition();
}

function addListeners() {
  document.addEventListener("keydown", (event) => {
    // Leave a focused control the keys that operate it.
    const { tagName } = event.target;
    const isForControl = tagName === "SELECT" || (event.key === " " && /^(BUTTON|INPUT|SUMMARY)$/.test(tagName));
    if (isForControl || event.ctrlKey || event.metaKey || event.altKey) return;
    const action = (isTourOpen() ? TOUR_KEYS : KEYS)[event.key];
    if (!action) return;
    event.preventDefault();
    action();
    if (!isTourOpen()) updateURL();
  });
  for (const button of document.querySelectorAll("[data-key]")) {
    button.addEventListener("click", withURLUpdate(KEYS[button.dataset.key]));
  }
  byId("open-tour").addEventListener("click", () => openTour());
  window.addEventListener("hashchange", followURL);
  window.addEventListener("resize", resizeDiagram);
  matchMedia("(prefers-color-scheme: dark)").addEventListener("change", resizeDiagram);
  addPointerListeners();
  addOverviewListeners();
}

renderHeader();
renderLegend();
makeJumpButtons();
makeFilters();
findSteps(isShown);
addListeners();
resizeDiagram();
goToOpening();
followURL();
