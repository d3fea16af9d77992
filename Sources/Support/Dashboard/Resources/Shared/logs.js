// Draws the servers' logs and the contents of the key-value store.

const rows = [];

function buildLogs(count) {
  byId("logs").replaceChildren();
  rows.length = 0;
  for (let index = 0; index < count; index += 1) {
    const row = addElement("div", byId("logs"), "log");
    addElement("strong", row, "", `S${index + 1}`);
    const facts = addElement("span", row, "details");
    const membership = addElement("span", row, "details configuration");
    const line = addElement("div", row, "line");
    rows.push({ facts, membership, snapshot: addElement("span", line), cells: addElement("div", line, "cells"), key: "" });
  }
}

function drawLog(server, index) {
  const row = rows[index];
  const { state, term, commit, applied, last } = server.view;
  setText(row.facts, [state, term === null ? "" : `term ${term}`,
    commit === null ? "" : `commitIndex ${commit}, lastApplied ${applied}, last index ${last}`,
  ].filter(Boolean).join(" · "));
  setText(row.membership, [server.membership, server.configurationText].filter(Boolean).join(" · "));
  const key = JSON.stringify([server.log, commit, last, server.snapshot, byId("logs").clientWidth]);
  if (key === row.key) return;
  row.key = key;
  row.cells.replaceChildren();
  row.snapshot.replaceChildren();
  if (server.snapshot) {
    addSnapshotBlock(row.snapshot, server.snapshot);
    if (server.log.length && server.log[0].index > server.snapshot + 1) row.snapshot.append(" …");
  } else if ((isUp(server) || last) && commit !== null && !server.log.length) {
    addElement("small", row.cells, "", last ? `ends at index ${last}` : "no entries");
  }
  for (const entry of server.log) addLogCell(row.cells, entry, entry.index, commit);
  // Drop the oldest entries that don't fit, instead of showing part of one.
  while (row.cells.children.length > 1 && row.cells.scrollWidth > row.cells.clientWidth) row.cells.firstChild.remove();
}

let storeKey = "";
function drawStore() {
  const key = JSON.stringify(cluster.store);
  if (key === storeKey) return;
  storeKey = key;
  byId("store").replaceChildren();
  for (const item of cluster.store) {
    const row = addElement("tr", byId("store"));
    for (const text of [item.key, item.value, item.index]) addElement("td", row, "", text);
  }
}
