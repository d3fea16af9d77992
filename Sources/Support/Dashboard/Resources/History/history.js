"use strict";
// Shows operations as draggable bars and checks them against two consistency models.

const operations = JSON.parse(byId("history").textContent);
const width = Math.max(...operations.map((op) => op.returned)) + 3;
const rows = operations.map((op) => makeRow(op));

function makeRow(op) {
  const element = addElement("div", byId("rows"), op.ending.ok ? "row" : "row open");
  addElement("span", element, "", `client ${op.client}`);
  const track = addElement("div", element, "track");
  const bar = addElement("div", track, "bar");
  const handles = ["called", "returned"].filter((end) => end === "called" || op.ending.ok)
    .map((end) => [end, makeHandle(track, op, end)]);
  addElement("span", element, "", op.text);
  return { element, bar, handles };
}

function makeHandle(track, op, end) {
  const button = addElement("button", track, "end");
  setAttributes(button, { type: "button", role: "slider", "aria-valuemin": 0, "aria-valuemax": width,
    "aria-label": `${op.text}: ${end === "called" ? "request" : "response"}` });
  button.addEventListener("pointerdown", (event) => button.setPointerCapture(event.pointerId));
  button.addEventListener("pointermove", (event) => {
    if (!button.hasPointerCapture(event.pointerId)) return;
    const box = track.getBoundingClientRect();
    move(op, end, (event.clientX - box.left) / box.width * width);
  });
  button.addEventListener("keydown", (event) => {
    const step = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
    if (step) move(op, end, op[end] + step);
  });
  return button;
}

// Moves one end of an operation. A request must precede its response, and one client's operations
// can't overlap.
function move(op, end, time) {
  const siblings = operations.filter((other) => other.client === op.client && other !== op);
  const gap = 0.2;
  const before = siblings.filter((other) => other.called < op.called).map((other) => other.returned);
  const after = siblings.filter((other) => other.called > op.called).map((other) => other.called);
  const [min, max] = end === "called"
    ? [Math.max(0, ...before) + gap, op.returned - gap]
    : [op.called + gap, Math.min(width, ...after) - gap];
  op[end] = Math.min(Math.max(time, min), max);
  draw();
}

function draw() {
  const linearOrder = linearization(operations);
  const impossible = linearOrder ? undefined : firstImpossibleOperation(operations);
  const sequence = linearOrder ?? sequentialOrder(operations);
  operations.forEach((op, offset) => {
    const { element, bar, handles } = rows[offset];
    const last = op.ending.ok ? op.returned : width;
    bar.style.left = `${op.called / width * 100}%`;
    bar.style.width = `${(last - op.called) / width * 100}%`;
    const number = sequence ? sequence.indexOf(op) + 1 : 0;
    setText(bar, number ? `${number}` : "");
    element.classList.toggle("impossible", op === impossible);
    for (const [end, button] of handles) {
      button.style.left = `${op[end] / width * 100}%`;
      setAttributes(button, { "aria-valuenow": Math.round(op[end] * 10) / 10 });
    }
  });
  setText(byId("linearizable"), linearOrder
    ? "Linearizable: yes. The numbers show an order that explains every response."
    : `Linearizable: no. No order explains “${impossible.text}” (client ${impossible.client}).`);
  setText(byId("sequential"), sequence
    ? "Sequentially consistent: yes." + (linearOrder ? "" : " The numbers show a valid order.")
    : "Sequentially consistent: no.");
}

draw();
