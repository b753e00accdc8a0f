// Shows the keys as a tree, with slashes as separators. Listing a level skips each folder's keys in one step.

const treeStep = 100;

/** The folders that one call counts. */
const countStep = 16;

const tree = { prefix: "", selected: null, isDenied: false };

/** The position at which names start in the level of a prefix. */
const baseOf = prefix => prefix.lastIndexOf("/") + 1;

/** At least the first `count` entries of a level, which are folders and keys, and whether there are more. */
async function entriesOf(prefix, count) {
  const end = endOf(prefix);
  const entries = [];
  let from = prefix;
  while (entries.length < count && from !== null) {
    const found = await range(from, end, { keys_only: true, limit: treeStep });
    let folder = null;
    for (const { key } of found.kvs) {
      if (folder === null || !key.startsWith(folder)) {
        const cut = key.indexOf("/", Math.max(prefix.length, baseOf(prefix) + 1));
        folder = cut < 0 ? null : key.slice(0, cut + 1);
        entries.push({ key: folder ?? key, isFolder: folder !== null });
      }
    }

    from = !found.more ? null : folder !== null ? endOf(folder) : `${found.kvs.at(-1).key}\0`;
  }

  return { entries, hasMore: from !== null };
}

/** Makes a list show the current entries of its level. Existing items keep their focus, and stay open. */
async function fill(list, prefix) {
  const turn = list.turn = Symbol();
  const { entries, hasMore } = await entriesOf(prefix, list.wanted ?? treeStep);
  if (list.turn !== turn) {
    return;
  }

  const known = new Map([...list.children].map(item => [item.key, item]));
  const items = entries.map(entry => known.get(entry.key) ?? treeItem(entry, prefix));
  if (hasMore) {
    items.push(known.get(undefined) ?? moreItem(list, prefix));
  }

  const kept = new Set(items);
  [...list.children].filter(item => !kept.has(item)).forEach(item => item.remove());
  let next = list.firstElementChild;
  for (const item of items) {
    item === next ? next = next.nextElementSibling : list.insertBefore(item, next);
  }

  mark(tree.selected);
  const first = byId("tree").firstElementChild;
  if (first && !byId("tree").querySelector("[tabindex='0']")) {
    first.tabIndex = 0;
  }

  const folders = items.filter(item => item.isFolder);
  await Promise.all([
    ...folders.flatMap((_, i) => i % countStep === 0 ? [showCounts(folders.slice(i, i + countStep))] : []),
    ...folders.filter(item => item.querySelector("ul")).map(item => fill(item.querySelector("ul"), item.key)),
  ]);
}

async function showCounts(folders) {
  const success = folders.map(({ key }) =>
    ({ request_range: { key: btoa(key), range_end: btoa(endOf(key)), count_only: true } }));
  const { responses } = await call("kv/txn", { success });
  folders.forEach((item, i) => { item.querySelector(".count").textContent = many(responses[i].response_range.count); });
}

/** The last item of an incomplete level. The first of the further items takes its focus. */
function moreItem(list, prefix) {
  const showMore = async () => {
    const count = list.childElementCount - 1;
    list.wanted = count + treeStep;
    await fill(list, prefix);
    const first = list.children[count] ?? list.lastElementChild;
    first && focusItem(first);
  };
  return element("li", { role: "treeitem", tabindex: "-1" },
    element("div", { class: "row", onclick: () => guarded(showMore) },
      element("span", { class: "sign" }, "⋯"), "more"));
}

function treeItem({ key, isFolder }, prefix) {
  const part = key.slice(baseOf(prefix)) || key;
  const item = element("li", { role: "treeitem", tabindex: "-1", "aria-expanded": isFolder ? "false" : null,
    "aria-selected": isFolder ? null : "false", "aria-label": nameOf(part) },
    element("div", { class: "row", onclick: () => { focusItem(item); act(item); } },
      element("span", { class: "sign", "aria-hidden": "true" }, isFolder ? "▸" : "·"),
      element("span", {}, keyNodes(part)),
      isFolder ? element("span", { class: "count" }) : null));
  item.key = key;
  item.isFolder = isFolder;
  return item;
}

/** Opens or closes a folder, or shows a key. */
async function act(item) {
  if (!item.isFolder) {
    item.key === undefined ? item.firstChild.click() : goTo("keys", item.key);
    return;
  }

  const opens = item.getAttribute("aria-expanded") === "false";
  item.setAttribute("aria-expanded", String(opens));
  item.querySelector(".sign").textContent = opens ? "▾" : "▸";
  item.querySelector("ul")?.remove();
  if (opens) {
    const list = element("ul", { role: "group" });
    item.append(list);
    await guarded(() => fill(list, item.key));
  }
}

function focusItem(item) {
  byId("tree").querySelectorAll("[tabindex='0']").forEach(other => { other.tabIndex = -1; });
  item.tabIndex = 0;
  item.focus();
}

/** Marks the selected key, if it is in the tree. */
function mark(key) {
  tree.selected = key;
  byId("tree").querySelectorAll("[aria-selected]").forEach(item =>
    item.setAttribute("aria-selected", String(item.key === key)));
}

async function showTree(prefix) {
  if (prefix !== tree.prefix) {
    tree.prefix = prefix;
    byId("tree").wanted = treeStep;
    byId("tree").replaceChildren();
  }

  await refreshTree();
}

async function refreshTree() {
  const [list, hint, { prefix }] = [byId("tree"), byId("tree-hint"), tree];
  try {
    await fill(list, prefix);
  } catch (error) {
    if (!isDenied(error)) {
      throw error;
    }

    if (prefix === tree.prefix) {
      tree.isDenied = true;
      list.replaceChildren();
      hint.textContent = "You may not list all of these keys. Type a prefix that your roles let you read.";
    }

    return;
  }

  if (prefix === tree.prefix) {
    tree.isDenied = false;
    hint.textContent = list.childElementCount > 0 ? "" : prefix ? "No key has this prefix." : "There are no keys yet.";
  }
}

/** The usual keys of a tree: arrows, Home and End to navigate, Enter and Space to select. */
byId("tree").addEventListener("keydown", event => {
  const item = event.target.closest("[role=treeitem]");
  const all = [...byId("tree").querySelectorAll("[role=treeitem]")];
  const at = all.indexOf(item);
  const isOpen = item?.getAttribute("aria-expanded") === "true";
  const parent = item?.parentElement.closest("[role=treeitem]");
  const step = {
    ArrowDown: () => all[at + 1] && focusItem(all[at + 1]),
    ArrowUp: () => all[at - 1] && focusItem(all[at - 1]),
    ArrowRight: () => item.isFolder && (isOpen ? all[at + 1] && focusItem(all[at + 1]) : act(item)),
    ArrowLeft: () => isOpen ? act(item) : parent && focusItem(parent),
    Home: () => focusItem(all[0]),
    End: () => focusItem(all.at(-1)),
    Enter: () => act(item),
    " ": () => act(item),
  }[event.key];
  if (item && step) {
    event.preventDefault();
    step();
  }
});
