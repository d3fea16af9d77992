"use strict";
// Searches for an order of operations that explains the responses clients received.

// Applies an operation to `store` and returns the response.
function applyOperation(store, operation) {
  const [[kind, { key, value, expected }]] = Object.entries(operation);
  const current = store.get(key);
  if (kind === "get") return { value: current === undefined ? {} : { _0: current } };
  if (kind === "delete") return { deleted: { _0: store.delete(key) } };
  const shouldWrite = kind === "put" || current === expected;
  if (shouldWrite) store.set(key, value);
  return kind === "put" ? { done: {} } : { swapped: { _0: shouldWrite } };
}

// Returns a valid order that respects `mustPrecede`, or null if there is none.
function findOrder(operations, mustPrecede) {
  const visited = new Set();
  const search = (remaining, store) => {
    if (remaining.every((op) => !op.ending.ok)) return [];
    const key = JSON.stringify([remaining.map((op) => operations.indexOf(op)), [...store].sort()]);
    if (visited.has(key)) return null;
    visited.add(key);
    for (const next of remaining) {
      if (remaining.some((other) => mustPrecede(other, next))) continue;
      const after = new Map(store);
      const response = JSON.stringify(applyOperation(after, next.operation));
      if (next.ending.ok && response !== JSON.stringify(next.ending.ok._0)) continue;
      const found = search(remaining.filter((op) => op !== next), after);
      if (found) return [next, ...found];
    }
    return null;
  };
  return search(operations, new Map());
}

const linearization = (operations) =>
  findOrder(operations, (first, second) => first.ending.ok && first.returned < second.called);

const sequentialOrder = (operations) =>
  findOrder(operations, (first, second) =>
    first.client === second.client && first.called < second.called);

// Returns the operation with the earliest response that makes the history nonlinearizable.
function firstImpossibleOperation(operations) {
  const completed = operations.filter((op) => op.ending.ok)
    .sort((first, second) => first.returned - second.returned);
  return completed.find((last) => !linearization(
    operations.filter((op) => op.called < last.returned)
      .map((op) => op.returned > last.returned ? { ...op, ending: { unknown: {} } } : op)));
}
