// The revision, keys and watchers of each store, and the position of each consumer.

byId("story").before(element("section", { id: "state", "aria-label": "State" }));
panels.push({ move: renderRows });

/** The values at a moment, by owner and by name. */
function rowsAt(cursor) {
  const owners = new Map();
  for (const { row } of data.panelData.rows.changes.filter(change => change.moment <= cursor)) {
    owners.set(row.owner, (owners.get(row.owner) ?? new Map()).set(row.name, row.value));
  }

  return owners;
}

function renderRows() {
  const before = rowsAt(previousMoment());
  const rank = ([name]) => name === "revision" ? 0 : name === "compacted at" ? 1 : 2;

  // Members with equal states share their rows.
  const groups = new Map();
  for (const [owner, values] of rowsAt(stateMoment())) {
    const rows = [...values].filter(([, value]) => value !== null).sort((a, b) => rank(a) - rank(b) || (a[0] < b[0] ? -1 : 1));
    const id = JSON.stringify(rows);
    groups.set(id, { rows, owners: [...(groups.get(id)?.owners ?? []), owner] });
  }

  byId("state").hidden = groups.size === 0;
  byId("state").replaceChildren(element("table", {}, ...[...groups.values()].map(({ rows, owners }) => element("tbody", {},
    element("tr", { class: "owner" },
      element("th", { colspan: 2, scope: "rowgroup" }, owners.join(", "), rows.length === 0 ? ": no open store" : "")),
    ...rows.map(([name, value]) =>
      element("tr", { class: owners.some(owner => before.get(owner)?.get(name) !== value) ? "changed" : null },
        element("th", { scope: "row" }, name), element("td", {}, value)))))));
}
