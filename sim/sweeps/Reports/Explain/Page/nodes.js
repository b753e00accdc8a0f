// The state of each Raft node or member at the cursor, and its log beside the committed entries.

const nodeChanges = data.panelData.nodes.changes;
const nodeNames = [...new Set(nodeChanges.map(change => change.state.name))].sort();
const hasLogs = nodeChanges.some(change => change.state.log);

/** For each index, the entry that a node first knew to be committed, with that node's term and the moment. */
const committedEntries = new Map();
for (const { moment, state } of nodeChanges) {
  for (const [index, term] of logOf(state)) {
    if (index <= state.committed && !committedEntries.has(index)) {
      committedEntries.set(index, { term, inTerm: state.term, moment });
    }
  }
}

byId("story").before(element("section", { id: "nodes", "aria-labelledby": "nodes-title" }));
panels.push({ move: renderNodes });
if (hasLogs) {
  byId("sections").prepend(element("section", { "aria-labelledby": "logs-title" },
    element("h2", { id: "logs-title" }, "What the nodes have in their logs"),
    element("p", { class: "hint" }, "Each cell is the term of an entry at the current step. The first row is expected:"
      + " the entry that was first committed. Filled cells are committed on that node."),
    element("div", { class: "scroll", tabindex: "0", role: "group", "aria-labelledby": "logs-title" },
      element("table", { id: "logs" }))));
  panels.push({ move: renderLogs });
}

/** The terms of a node's entries, by index. */
function logOf(state) {
  const terms = state.log ? state.log.split(" ").map(Number) : [];
  return new Map(terms.map((term, offset) => [state.first + offset, term]).filter(([index]) => index > 0));
}

function nodesAt(cursor) {
  return nodeNames
    .map(name => nodeChanges.findLast(change => change.moment <= cursor && change.state.name === name)?.state)
    .filter(state => state);
}

function renderNodes() {
  const before = new Map(nodesAt(previousMoment()).map(state => [state.name, state]));
  const fields = ["role", "term", ...(hasLogs ? ["vote"] : []), "committed", "applied"];
  const cell = (state, field, attributes = {}) => element("td",
    { ...attributes, class: before.has(state.name) && before.get(state.name)[field] !== state[field] ? "changed" : null },
    state.role === "down" && field !== "role" ? "" : String(state[field]));
  byId("nodes").replaceChildren(
    element("h3", { id: "nodes-title" }, hasLogs ? "Nodes" : "Members"),
    element("table", {},
      element("thead", {}, element("tr", {}, ...["", ...fields].map(name => element("th", { scope: "col" }, name)))),
      element("tbody", {}, ...nodesAt(stateMoment()).flatMap(state => [
        element("tr", {}, element("th", { scope: "row" }, state.name), ...fields.map(field => cell(state, field))),
        state.auth ? element("tr", { class: "auth" }, cell(state, "auth", { colspan: fields.length + 1 })) : null,
      ]))));
}

function renderLogs() {
  const last = Math.max(...nodeChanges.flatMap(change => [...logOf(change.state).keys()].slice(-1)), 1);
  const indexes = Array.from({ length: last }, (_, offset) => offset + 1);
  const expected = new Map([...committedEntries].filter(([, entry]) => entry.moment <= stateMoment()));
  const row = (name, cellOf) => element("tr", {}, element("th", { scope: "row" }, name), ...indexes.map(cellOf));
  byId("logs").replaceChildren(
    element("thead", {}, row("index", index => element("th", { scope: "col" }, String(index)))),
    element("tbody", {},
      row("expected", index => element("td", { class: "expected" }, String(expected.get(index)?.term ?? ""))),
      ...nodesAt(stateMoment()).filter(state => isLaneShown(state.name)).map(state => {
        const log = logOf(state);
        return row(`${state.name} (${state.role})`, index => entryCell(state, index, log.get(index), expected.get(index)));
      })));
}

/** A node may have another entry, unless it takes that entry for committed, or leads a later term. */
function entryCell(state, index, term, expected) {
  const isCommitted = index <= state.committed;
  const isRequired = expected && index >= state.first
    && (isCommitted || (state.role === "leader" && state.term > expected.inTerm));
  const mark = !isRequired || term === expected.term ? null : term === undefined ? "missing" : "differs";
  return element("td", { class: mark ? "wrong" : isCommitted ? "committed" : null, "data-mark": mark },
    mark ? element("b", { class: "tag bad" }, mark) : null, String(term ?? (isCommitted && !mark ? "·" : "")));
}
