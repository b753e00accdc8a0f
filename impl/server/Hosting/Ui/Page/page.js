// Switches between the views, and shows the state of the cluster.

const stateMs = 3000;
const views = {
  keys: showKeys,
  watch: () => undefined,
  members: showMembers,
  leases: showLeases,
};

/** Whether the displayed error is from a refresh, which removes it again when it succeeds. */
let isRefreshFailing = false;

/** The store and the revision that the last refresh of the tree saw. */
let refreshed = null;

const explain = error => error instanceof TypeError ? `The server does not respond: ${error.message}` : error.message;

function showTrouble(error, isOfRefresh) {
  // An abort means that the user has changed.
  if (error.name !== "AbortError") {
    byId("trouble").hidden = false;
    byId("trouble").textContent = explain(error);
    isRefreshFailing = isOfRefresh;
  }
}

/** Runs an action, and shows its error if it fails. */
async function guarded(work) {
  try {
    byId("trouble").hidden = true;
    await work();
  } catch (error) {
    showTrouble(error, false);
  }
}

const hashFor = (view, key) => `#${view}/${encodeURIComponent(btoa(key))}`;

/** Puts the view and the key into the address, for links and the browser's history. */
function goTo(view, key) {
  const hash = hashFor(view, key);
  location.hash === hash ? showView() : location.hash = hash;
}

function keyOf(link) {
  try {
    return atob(decodeURIComponent(link));
  } catch {
    throw new Error("This link is damaged, and names no key. Select the key in the tree.");
  }
}

/** Shows the key of a link. A draft stays when the user returns to it, or doesn't agree to discard it. */
async function followLink(link, isReturn) {
  const key = keyOf(link);
  if (!(isReturn && key === tree.selected && hasDraft()) && await mayDropDraft()) {
    await showKey(key);
  } else {
    history.replaceState(null, "", hashFor("keys", tree.selected ?? ""));
  }
}

/** Both parts are loaded even if one fails, since the user may be allowed to read a key but not to list all. */
async function showKeys(link, isReturn) {
  await Promise.all([link ? followLink(link, isReturn) : refreshKey(), refreshTree()]);
}

function currentView() {
  const [view, key] = location.hash.slice(1).split("/");
  return [Object.hasOwn(views, view) ? view : "keys", key];
}

function showView() {
  const [name, key] = currentView();
  const isReturn = byId(name).hidden;
  for (const other of Object.keys(views)) {
    byId(other).hidden = other !== name;
  }

  for (const link of document.querySelectorAll("nav a")) {
    link.hash === `#${name}` ? link.setAttribute("aria-current", "page") : link.removeAttribute("aria-current");
  }

  document.title = `${name[0].toUpperCase()}${name.slice(1)} · Vigil`;
  guarded(() => views[name](key, isReturn));
}

/** Shows the state of the cluster and keeps the current view up to date, for as long as the page is open. */
async function poll() {
  const header = await showState();
  try {
    await refreshView(header && `${header.cluster_id}/${header.revision}/${token}`);
    byId("trouble").hidden ||= isRefreshFailing;
  } catch (error) {
    showTrouble(error, true);
  }

  setTimeout(poll, stateMs);
}

/** Returns the header of the member's status; undefined if there is none. */
async function showState() {
  const state = byId("state");
  try {
    const sent = token;
    const response = await send("maintenance/status", {}, { signal: AbortSignal.timeout(stateMs) });
    const status = await response.json();
    if (isAboutUser(status.message)) {
      // Not every view makes calls that would ask for the login.
      Object.assign(state, { className: "", textContent: "not logged in" });
      token === sent && logIn();
      return undefined;
    }

    const errors = status.errors ?? [];
    state.className = response.ok && errors.length === 0 ? "good" : "bad";
    state.textContent = response.ok
      ? [`revision ${many(status.header.revision)}`, sizeOf(status.dbSize), ...errors].join(" · ")
      : status.message;
    return status.header;
  } catch (error) {
    if (error.name !== "AbortError") {
      state.className = "bad";
      state.textContent = "does not respond";

      // A connection to a machine that has failed can stay open without delivering anything.
      watching?.connection?.abort();
    }
  }
}

/** Reloads the current view. The tree is expensive, so it is reloaded only if the store may have changed. */
async function refreshView(position) {
  const [name] = currentView();
  if (name === "keys") {
    const mayListDiffer = !tree.isDenied && (position === undefined || position !== refreshed);
    await Promise.all([refreshKey(), mayListDiffer ? refreshTree() : null]);
    refreshed = position;
  } else if (!document.activeElement.closest("td, #alarms, dialog")) {
    // Rebuilding a table would take the focus from its buttons.
    await views[name]();
  }
}

/** Removes everything that the previous user has loaded or typed. */
function forgetUser() {
  const hint = hasDraft() ? "Unsaved changes were discarded, because the user has changed." : "";
  session.abort();
  session = new AbortController();
  endWatch("Stopped.");
  clearChanges();
  for (const seen of ["tree", "tree-hint", "value", "member-list", "alarms", "lease-list", "lease-hint"]) {
    byId(seen).replaceChildren();
  }

  byId("value").append(element("p", { class: "gap" }, hint));
  byId("question").close("no");
  byId("question-text").replaceChildren();
  byId("go").reset();
  byId("watching").reset();
  meant = { text: "", key: "" };
  Object.assign(tree, { prefix: "", selected: null });
  sessionStorage.removeItem("prefix");
  shown = null;
  history.replaceState(null, "", `#${currentView()[0]}`);
  showView();
}

/** The address's fragment contains the view, so it can't be used to jump to an element. */
document.querySelector(".skip").addEventListener("click", event => {
  event.preventDefault();
  byId("main").focus();
});
byId("go").addEventListener("submit", event => {
  event.preventDefault();
  sessionStorage.setItem("prefix", byId("prefix").value);
  guarded(() => showTree(bytesOf(byId("prefix").value)));
});
byId("add").addEventListener("click", async () => await mayDropDraft() && edit(null));
byId("user").addEventListener("click", async () => {
  if (await mayDropDraft()) {
    byId("value").replaceChildren();
    remember("", null);
    forgetUser();
    showState();
  }
});
addEventListener("beforeunload", event => hasDraft() && event.preventDefault());
addEventListener("hashchange", showView);
remember(sessionStorage.getItem("user") ?? "", token);
byId("prefix").value = sessionStorage.getItem("prefix") ?? "";
tree.prefix = bytesOf(byId("prefix").value);
showView();
poll();
