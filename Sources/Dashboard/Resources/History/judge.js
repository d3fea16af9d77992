"use strict";
// Operations as bars whose ends can be moved, and what two models say of them.

const operations = JSON.parse(at("history").textContent);
const width = Math.max(...operations.map((one) => one.returned)) + 3;
const rows = operations.map((one) => row(one));

function row(one) {
  const element = make("div", at("rows"), one.ending.ok ? "row" : "row open");
  make("span", element, "", `client ${one.client}`);
  const track = make("div", element, "track");
  const bar = make("div", track, "bar");
  const ends = ["called", "returned"].filter((end) => end === "called" || one.ending.ok)
    .map((end) => [end, handle(track, one, end)]);
  make("span", element, "", one.text);
  return { element, bar, ends };
}

function handle(track, one, end) {
  const button = make("button", track, "end");
  set(button, { type: "button", role: "slider", "aria-valuemin": 0, "aria-valuemax": width,
    "aria-label": `${one.text}: ${end === "called" ? "call" : "answer"}` });
  button.addEventListener("pointerdown", (event) => button.setPointerCapture(event.pointerId));
  button.addEventListener("pointermove", (event) => {
    if (!button.hasPointerCapture(event.pointerId)) return;
    const box = track.getBoundingClientRect();
    move(one, end, (event.clientX - box.left) / box.width * width);
  });
  button.addEventListener("keydown", (event) => {
    const step = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
    if (step) move(one, end, one[end] + step);
  });
  return button;
}

// A call stays before its answer, and a client does one thing at a time.
function move(one, end, moment) {
  const own = operations.filter((other) => other.client === one.client && other !== one);
  const gap = 0.2;
  const before = own.filter((other) => other.called < one.called).map((other) => other.returned);
  const after = own.filter((other) => other.called > one.called).map((other) => other.called);
  const [least, most] = end === "called"
    ? [Math.max(0, ...before) + gap, one.returned - gap]
    : [one.called + gap, Math.min(width, ...after) - gap];
  one[end] = Math.min(Math.max(moment, least), most);
  draw();
}

function draw() {
  const found = linearization(operations);
  const impossible = found ? undefined : firstImpossible(operations);
  const sequence = found ?? sequentialOrder(operations);
  operations.forEach((one, place) => {
    const { element, bar, ends } = rows[place];
    const last = one.ending.ok ? one.returned : width;
    bar.style.left = `${one.called / width * 100}%`;
    bar.style.width = `${(last - one.called) / width * 100}%`;
    const number = sequence ? sequence.indexOf(one) + 1 : 0;
    say(bar, number ? `${number}` : "");
    element.classList.toggle("impossible", one === impossible);
    for (const [end, button] of ends) {
      button.style.left = `${one[end] / width * 100}%`;
      set(button, { "aria-valuenow": Math.round(one[end] * 10) / 10 });
    }
  });
  say(at("linearizable"), found
    ? "Linearizable: yes. The numbers show an order that explains the answers."
    : `Linearizable: no. No order explains client ${impossible.client}'s ${impossible.text}.`);
  say(at("sequential"), sequence
    ? "Sequentially consistent: yes." + (found ? "" : " The numbers show an order.")
    : "Sequentially consistent: no.");
}

draw();
