// The contents of the store at the cursor, with the changes since the previous step.

const store = data.panelData.store;

byId("story").before(element("section", { id: "state", "aria-labelledby": "state-title" }));
panels.push({ move: renderState });

/** The revisions that the store has at a moment. */
function revisionsAt(cursor) {
  return store.revisions.filter(taken => taken.moment <= cursor && cursor < (taken.lost ?? Infinity))
    .sort((a, b) => a.revision - b.revision);
}

/** The newest revision at a moment; 1 before the first. */
function revisionAt(cursor) {
  return revisionsAt(cursor).at(-1)?.revision ?? 1;
}

/** The pairs at a moment, by key. */
function stateAt(cursor) {
  const state = new Map();
  for (const taken of revisionsAt(cursor)) {
    for (const change of taken.changes) {
      if (change.isPut) {
        state.set(change.key, { ...change, mod: taken.revision });
      } else {
        state.delete(change.key);
      }
    }
  }

  return state;
}

function renderState() {
  const [before, now] = [stateAt(previousMoment()), stateAt(stateMoment())];
  const keys = [...new Set([...before.keys(), ...now.keys()])].sort();
  const shown = keys.filter(key => isKeyShown([key]));
  const differs = keys.filter(key => before.get(key)?.mod !== now.get(key)?.mod);
  byId("state").replaceChildren(
    element("h3", { id: "state-title" }, `State at revision ${revisionAt(stateMoment())}`),
    shown.length === 0 ? "" : element("table", {},
      element("thead", {}, element("tr", {},
        ...["", "key", "value", "version", "mod"].map(name => element("th", { scope: "col" }, name)))),
      element("tbody", {}, ...shown.map(key => stateRow(key, before.get(key), now.get(key))))),
    ...store.watches.filter(watch => watch.begins <= stateMoment() && isLaneShown(watch.lane)).map(positionOf),
    element("p", { class: "hint" }, [
      now.size === 0 ? "The store is empty." : "",
      shown.length < keys.length ? `Filters hide ${plural(keys.length - shown.length, "key")}.` : "",
      differs.length > 0 ? `Changed since the previous step: ${differs.join(", ")}.` : "",
      store.isCertified ? "" : "No order explains all responses; this is what each response claims.",
    ].join(" ")));
}

/** Describes the last item that a watch has delivered. */
function positionOf(watch) {
  const last = watch.delivered.findLast(item => item.moment <= stateMoment() && item.kind !== "resumed");
  const position = !last ? "not created yet" : last.kind === "created" ? `created at revision ${last.revision}`
    : last.kind !== "event" ? last.text : `has delivered revision ${last.revision}`;
  return element("p", { class: "position" }, `watch ${watch.id} of ${laneLabels.get(watch.lane) ?? watch.lane}: ${position}`);
}

function stateRow(key, before, now) {
  const change = before?.mod === now?.mod ? "" : !before ? "added" : !now ? "removed" : "changed";
  const sign = { "": "", added: "+", removed: "−", changed: "±" }[change];
  const value = element("td", { class: "value" });
  if (before && before.value !== now?.value) {
    value.append(element("del", {}, before.value), " ");
  }

  if (now) {
    value.append(change ? element("ins", {}, now.value) : now.value);
  }

  return element("tr", { class: change, "data-change": change || null },
    element("td", { class: "sign", "aria-label": change || "unchanged" }, sign),
    element("th", { scope: "row" }, key),
    value,
    element("td", {}, String(now?.version || "")),
    element("td", {}, String(now?.mod ?? "")));
}
