// Shows a key's value and its history, and changes it without overwriting concurrent changes.

const versionsStep = 10;
const valueMax = 20000;

/** The displayed key, and the pair that was read last; null while a form or nothing is displayed. */
let shown = null;

/** Whether the form has changes that weren't put. */
const hasDraft = () =>
  [...byId("value").querySelectorAll("input, textarea")].some(field => field.value !== field.initial);

const mayDropDraft = async () =>
  !hasDraft() || await confirmed("Discard your changes", "The value that you typed isn't stored.", "Discard");

async function showKey(key) {
  mark(key);
  if (shown?.key !== key) {
    shown = { key };
    byId("value").replaceChildren();
  }

  await refreshKey();
}

/** Reads the displayed key again, and shows it if it has changed. */
async function refreshKey() {
  const mine = shown;
  if (mine === null) {
    return;
  }

  const turn = mine.turn = Symbol();
  const isCurrent = () => shown === mine && mine.turn === turn;
  try {
    const { header, kvs: [kv] } = await range(mine.key, "");
    const pair = JSON.stringify([header.cluster_id, kv]);
    if (isCurrent() && pair !== mine.pair) {
      mine.pair = pair;
      kv ? showValue(kv) : showMissing(mine.key);
    }
  } catch (error) {
    if (isCurrent()) {
      mine.pair = null;
      byId("value").replaceChildren(element("p", { class: "hint" }, "The value can't be read."));
    }

    throw error;
  }
}

function showMissing(key) {
  byId("value").replaceChildren(
    keyHeading(key),
    element("p", { class: "hint" }, "This key does not exist. It may have been deleted. ", historyButton(key)));
}

/** A read can't find the versions before a deletion, but a watch from the first revision can. */
const historyButton = key => button("Show the full history", () => watchKey(key, "1"), { class: "plain" });

function showValue(kv) {
  const versions = element("tbody");
  byId("value").replaceChildren(
    keyHeading(kv.key),
    element("dl", {},
      ["version", kv.version, "changed at revision", kv.mod_revision, "created at", kv.create_revision,
        ...(kv.lease ? ["lease", hex(kv.lease)] : [])]
        .reduce((pairs, part, i, all) => i % 2 ? pairs : [...pairs, [part, all[i + 1]]], [])
        .map(([name, value]) => element("div", {}, element("dt", {}, name), element("dd", {}, String(value))))),
    element("pre", { tabindex: "0", "aria-label": "Value" }, valueNode(kv.value, valueMax, pretty)),
    element("div", { class: "buttons" },
      isEditable(kv.value) ? button("Change…", () => edit(kv)) : null,
      button("Watch", () => watchKey(kv.key, "")),
      button("Delete…", () => remove(kv), { class: "danger" })),
    element("h3", {}, "Versions"),
    element("div", { class: "scroll" }, element("table", { id: "versions" }, versions)));
  addVersions(versions, kv, versionsStep).catch(error => showTrouble(error, false));
}

/** A text area normalizes line breaks, so a value with mixed ones can't be edited without changing it. */
function isEditable(value) {
  const text = plainOf(value);
  return text !== null && (!text.includes("\r") || !/(^|[^\r])\n|\r(?!\n)/.test(text));
}

/** Formats JSON without changing its numbers and names; returns anything else unchanged. */
function pretty(text) {
  try {
    return /^\s*[{[]/.test(text) && JSON.parse(text) ? indented(text) : text;
  } catch {
    return text;
  }
}

function indented(json) {
  const parts = json.match(/"(?:[^"\\]|\\.)*"|[{}[\],:]|[^\s{}[\],:"]+/g);
  let depth = 0;
  const line = () => `\n${"  ".repeat(depth)}`;
  return parts.map((part, i) => {
    if (/^[{[]$/.test(part) && !/^[}\]]$/.test(parts[i + 1])) {
      depth++;
      return part + line();
    }

    if (/^[}\]]$/.test(part) && !/^[{[]$/.test(parts[i - 1])) {
      depth--;
      return line() + part;
    }

    return part === "," ? part + line() : part === ":" ? ": " : part;
  }).join("");
}

/** Adds a version and the ones before it: each is read at the revision before the next one. */
async function addVersions(rows, kv, left) {
  rows.append(element("tr", {}, cell(`revision ${kv.mod_revision}`), valueCell(kv.value)));
  if (kv.mod_revision === kv.create_revision) {
    rows.append(element("tr", {}, element("td", { colspan: "2", class: "hint" },
      "The key was created here. If it was deleted before, it has earlier versions. ", historyButton(kv.key))));
    return;
  }

  if (left === 1) {
    const goOn = () => {
      more.remove();
      guarded(() => older(rows, kv, versionsStep));
    };
    const more = element("tr", {}, element("td", { colspan: "2" }, button("Show older", goOn, { class: "plain" })));
    rows.append(more);
    return;
  }

  await older(rows, kv, left - 1);
}

async function older(rows, kv, left) {
  try {
    const { kvs } = await range(kv.key, "", { revision: String(BigInt(kv.mod_revision) - 1n) });
    await addVersions(rows, kvs[0], left);
  } catch (error) {
    if (!/compacted/.test(error.message)) {
      throw error;
    }

    rows.append(element("tr", {}, element("td", { colspan: "2", class: "hint" }, "Older versions were compacted.")));
  }
}

/** Shows the form to create a key or to change the displayed one. */
function edit(kv) {
  const isNew = kv === null;
  shown = null;
  const name = element("input", { id: "new-key", value: isNew ? textOf(tree.prefix) : null, spellcheck: "false" });
  const area = element("textarea", { id: "new-value", spellcheck: "false", "aria-label": "Value" });
  area.value = isNew ? "" : textOf(kv.value);
  [name.initial, area.initial] = [name.value, area.value];
  const form = element("form", {},
    isNew ? element("h2", {}, "Put a key") : keyHeading(kv.key),
    isNew ? element("p", {}, element("label", { for: "new-key" }, "Key "), name) : null,
    area,
    element("div", { class: "buttons" }, element("button", { type: "submit", class: "strong" }, "Put"),
      isNew ? null : button("Cancel", () => guarded(() => showKey(kv.key)))));
  form.addEventListener("submit", event => {
    event.preventDefault();
    const key = isNew ? bytesOf(name.value) : kv.key;
    const text = !isNew && kv.value.includes("\r\n") ? area.value.replaceAll("\n", "\r\n") : area.value;
    const sent = [name.value, area.value];
    guarded(async () => {
      await putAs(key, bytesOf(text), isNew ? "0" : kv.mod_revision, kv?.lease);
      [name.initial, area.initial] = sent;
      goTo("keys", key);
    });
  });
  byId("value").replaceChildren(form);
  (isNew ? name : area).focus();
}

async function putAs(key, value, revision, lease) {
  const request = { key: btoa(key), value: btoa(value), ...(lease ? { lease } : {}) };
  await changeAs(key, revision, { request_put: request });
}

async function remove(kv) {
  if (await confirmed("Delete a key", nameOf(kv.key), "Delete")) {
    await guarded(async () => {
      await changeAs(kv.key, kv.mod_revision, { request_delete_range: { key: btoa(kv.key) } });
      goTo("keys", kv.key);
    });
  }
}

/** Changes a key if it still has the displayed revision; 0 for a key that must not exist. */
async function changeAs(key, revision, change) {
  const compare = { key: btoa(key), target: "MOD", result: "EQUAL", mod_revision: revision };
  const { succeeded } = await call("kv/txn", { compare: [compare], success: [change] });
  if (!succeeded) {
    throw new Error(revision === "0" ? "This key already exists." : "This key was changed in the meantime: reload it.");
  }
}
