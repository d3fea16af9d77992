"use strict";
// Looks for an order of operations that explains what clients were answered.

// What a store answers; `store` changes as the operation says.
function answer(store, operation) {
  const [[kind, { key, value, expected }]] = Object.entries(operation);
  const found = store.get(key);
  if (kind === "get") return { value: found === undefined ? {} : { _0: found } };
  if (kind === "delete") return { deleted: { _0: store.delete(key) } };
  const isPut = kind === "put" || found === expected;
  if (isPut) store.set(key, value);
  return kind === "put" ? { done: {} } : { swapped: { _0: isPut } };
}

// An order in which `first` comes before `second` where `mustPrecede(first, second)`; or null.
function order(operations, mustPrecede) {
  const seen = new Set();
  const rest = (left, store) => {
    if (left.every((one) => !one.ending.ok)) return [];
    const point = JSON.stringify([left.map((one) => operations.indexOf(one)), [...store].sort()]);
    if (seen.has(point)) return null;
    seen.add(point);
    for (const next of left) {
      if (left.some((other) => mustPrecede(other, next))) continue;
      const after = new Map(store);
      const said = JSON.stringify(answer(after, next.operation));
      if (next.ending.ok && said !== JSON.stringify(next.ending.ok._0)) continue;
      const found = rest(left.filter((one) => one !== next), after);
      if (found) return [next, ...found];
    }
    return null;
  };
  return rest(operations, new Map());
}

const linearization = (operations) =>
  order(operations, (first, second) => first.ending.ok && first.returned < second.called);

const sequentialOrder = (operations) =>
  order(operations, (first, second) =>
    first.client === second.client && first.called < second.called);

// The first answer in time that no order explains together with those before it.
function firstImpossible(operations) {
  const answered = operations.filter((one) => one.ending.ok)
    .sort((first, second) => first.returned - second.returned);
  return answered.find((last) => !linearization(
    operations.filter((one) => one.called < last.returned)
      .map((one) => one.returned > last.returned ? { ...one, ending: { unknown: {} } } : one)));
}
