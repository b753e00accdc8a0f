// The revisions, and below them the expected and delivered events of each watch.

const matrixView = { timed: [] };

byId("sections").prepend(element("section", { "aria-labelledby": "matrix-title" },
  element("h2", { id: "matrix-title" }, store.watches.length > 0 ? "What the watches delivered" : "What was written"),
  element("p", { class: "hint", id: "matrix-hint" }),
  element("div", { class: "scroll", tabindex: "0", role: "group", "aria-labelledby": "matrix-title" },
    element("table", { id: "matrix" }))));
byId("matrix").closest("section").hidden = store.revisions.length + store.watches.length === 0;
panels.push({ render: renderMatrix, move: moveMatrixCursor });

function renderMatrix() {
  const columns = columnsOf();
  matrixView.timed = [];
  const head = element("tr", {}, element("th", { scope: "col" }, "revision"),
    ...columns.map(revision => element("th", { scope: "col", class: "revision", "data-revision": revision }, String(revision))));
  const body = element("tbody", {}, axisRow(columns));
  for (const watch of store.watches) {
    if (isLaneShown(watch.lane)) {
      body.append(...watchRows(watch, columns));
    }
  }

  byId("matrix").replaceChildren(element("thead", {}, head), body);
  byId("matrix-hint").textContent = store.isCertified
    ? "The first row is the order of the writes: what each revision changed."
    : "No order of writes explains all responses. The first row is what each response claims.";
}

function columnsOf() {
  const revisions = new Set(store.revisions.map(taken => taken.revision));
  for (const watch of store.watches) {
    watch.delivered.forEach(item => revisions.add(item.revision));
    watch.expected.forEach(expected => revisions.add(expected.revision));
  }

  return [...revisions].sort((a, b) => a - b);
}

function axisRow(columns) {
  const byRevision = group(store.revisions);
  return element("tr", { class: "axis" }, element("th", { scope: "row" }, store.isCertified ? "written" : "claimed"),
    ...columns.map(revision => element("td", {}, ...(byRevision.get(revision) ?? []).map(taken => chip({
      kind: "write",
      text: taken.changes.map(change => change.text).join("; ") || "no change",
      note: taken.lost === null ? taken.writer : `lost at ${placeOf(taken.lost)}`,
      moment: taken.moment,
      keys: taken.changes.map(change => change.key),
    })))));
}

function watchRows(watch, columns) {
  const expected = group(watch.expected);
  const delivered = group(watch.delivered);
  const title = element("th", { scope: "row" },
    element("b", {}, `watch ${watch.id}`),
    element("small", {}, `${laneLabels.get(watch.lane) ?? watch.lane}: ${watch.request.replace(/^watch /, "")}`),
    element("small", { class: "which" }, "expected"));
  const first = element("tr", { class: "expected", "data-watch": watch.id }, title,
    ...columns.map(revision => element("td", {}, ...(expected.get(revision) ?? []).map(expectedChip))));
  const second = element("tr", { class: "delivered", "data-watch": watch.id },
    element("th", { scope: "row" }, element("small", { class: "which" }, "delivered")),
    ...columns.map(revision => element("td", {},
      ...(expected.get(revision) ?? []).filter(event => event.mark).map(gapChip),
      ...withoutRepeats(delivered.get(revision) ?? []).map(deliveredChip))));
  return [first, second];
}

function group(items) {
  const groups = new Map();
  for (const item of items) {
    groups.set(item.revision, [...(groups.get(item.revision) ?? []), item]);
  }

  return groups;
}

function expectedChip(event) {
  return chip({ kind: "due", text: event.text, moment: -1, keys: [event.key] });
}

function gapChip(event) {
  return chip({
    kind: "gap", text: `not delivered: ${event.text}`, mark: event.mark, isBroken: event.isBroken,
    moment: event.since >= 0 ? event.since : data.moments.length - 1, keys: [event.key],
  });
}

/** Merges repeated items, such as progress notifications, into one chip; events are never merged. */
function withoutRepeats(items) {
  const kept = [];
  for (const item of items) {
    const last = kept.at(-1);
    if (last && item.kind !== "event" && item.kind === last.kind && item.text === last.text && item.mark === last.mark) {
      last.times++;
    } else {
      kept.push({ ...item, times: 1 });
    }
  }

  return kept;
}

function deliveredChip(item) {
  return chip({
    kind: item.kind, text: item.times > 1 ? `${item.text} (${item.times} times)` : item.text, mark: item.mark, isBroken: item.isBroken, moment: item.moment,
    keys: item.key ? [item.key] : [],
  });
}

function chip({ kind, text, note, mark, isBroken, moment, keys }) {
  const classes = `chip ${kind}${mark ? " marked" : ""}${isBroken ? " broken" : ""}${isKeyShown(keys) ? "" : " off"}`;
  const label = [
    mark ? element("b", { class: "tag bad" }, mark) : null,
    element("span", {}, text),
    note ? element("small", {}, note) : null,
  ];
  const attributes = { class: classes, "data-mark": mark ? mark.replaceAll(" ", "-") : null, "data-broken": isBroken ? "true" : null };
  if (moment < 0) {
    return element("span", attributes, ...label);
  }

  const made = element("button", {
    ...attributes, type: "button", title: `${placeOf(moment)}: ${text}`, onclick: () => setCursor(moment),
  }, ...label);
  matrixView.timed.push([made, moment]);
  return made;
}

function moveMatrixCursor() {
  for (const [made, moment] of matrixView.timed) {
    made.classList.toggle("future", moment > view.cursor);
    made.classList.toggle("current", moment === view.cursor);
  }

  const revision = revisionAt(stateMoment());
  for (const head of document.querySelectorAll("#matrix th.revision")) {
    head.classList.toggle("now", Number(head.dataset.revision) === revision);
  }
}
