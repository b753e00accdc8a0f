// Switches between the views, and shows the state of the cluster.

const stateMs = 5000;
const views = {
  keys: showKeys,
  watch: () => undefined,
  members: showMembers,
  leases: showLeases,
};

/** Runs an action, and shows its error if it fails. */
async function guarded(work) {
  try {
    byId("trouble").hidden = true;
    await work();
  } catch (error) {
    byId("trouble").hidden = false;
    byId("trouble").textContent =
      error instanceof TypeError ? `The server does not respond: ${error.message}` : error.message;
  }
}

/** Puts the view and the key into the address, for links and the browser's history. */
function goTo(view, key) {
  location.hash = `${view}/${encodeURIComponent(btoa(key))}`;
}

async function showKeys(key) {
  if (key) {
    await showKey(atob(decodeURIComponent(key)));
  }

  // After the key, since the user may be allowed to read that one but not to list all.
  if (byId("tree").childElementCount === 0) {
    await showTree("");
  }
}

function showView() {
  const [view, key] = location.hash.slice(1).split("/");
  const name = view in views ? view : "keys";
  for (const other of Object.keys(views)) {
    byId(other).hidden = other !== name;
  }

  for (const link of document.querySelectorAll("nav a")) {
    link.hash === `#${name}` ? link.setAttribute("aria-current", "page") : link.removeAttribute("aria-current");
  }

  document.title = `${name[0].toUpperCase()}${name.slice(1)} · Vigil`;
  guarded(() => views[name](key));
}

async function showState() {
  const state = byId("state");
  try {
    const response = await send("maintenance/status", {}, { signal: AbortSignal.timeout(stateMs) });
    const status = await response.json();
    const errors = status.errors ?? [];
    state.className = response.ok && errors.length === 0 ? "good" : "bad";
    state.textContent = response.ok
      ? [`revision ${many(status.header.revision)}`, sizeOf(status.dbSize), ...errors].join(" · ")
      : status.message;
  } catch {
    state.className = "bad";
    state.textContent = "does not respond";
  }

  setTimeout(showState, stateMs);
}

/** The address's fragment contains the view, so it can't be used to jump to an element. */
document.querySelector(".skip").addEventListener("click", event => {
  event.preventDefault();
  byId("main").focus();
});
byId("go").addEventListener("submit", event => {
  event.preventDefault();
  guarded(() => showTree(bytesOf(byId("prefix").value)));
});
byId("add").addEventListener("click", () => edit(null));
byId("user").addEventListener("click", () => {
  remember("", null);
  endWatch("Stopped.");
  for (const seen of ["tree", "value", "member-list", "alarms", "lease-list"]) {
    byId(seen).replaceChildren();
  }

  byId("changes").tBodies[0].replaceChildren();
  showView();
});
addEventListener("hashchange", showView);
remember(sessionStorage.getItem("user") ?? "", token);
showState();
showView();
