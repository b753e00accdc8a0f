// Shows a watch, which resumes where it was after its connection broke. It reports every change that it can't show.

const changesMax = 2000;
const pauseMs = 1000;
const revisionMax = 2n ** 63n - 1n;

/** The gRPC codes after which a watch is tried again: resource exhausted, and unavailable. */
const passingCodes = [8, 14];

/** The current watch; null if there is none. */
let watching = null;

/** The number of rows that were removed from the end of the table. */
let dropped = 0;

const say = text => { byId("watch-state").textContent = text; };

/** Stops the current watch and starts another one. Revision 0 means from now. */
async function beginWatch(key, isBelow, revision) {
  endWatch("Starting the watch…");
  clearChanges();
  if (revision > revisionMax) {
    say(`The revision is too large: the maximum is ${revisionMax}.`);
    return;
  }

  // `store` is the header that was seen last, and `last` is the last put that was shown.
  const watch = watching = { key, isBelow, next: revision, store: null, last: null, connection: null };
  byId("stop").hidden = false;
  while (watching === watch) {
    let why = "The connection was lost";
    try {
      watch.connection = new AbortController();
      await verifyStore(watch);
      await followWatch(watch);
      continue;
    } catch (error) {
      if (watching !== watch) {
        return;
      }

      if (error.name === "Error") {
        if (!passingCodes.includes(error.code) && !isAboutUser(error.message)) {
          endWatch(`The watch has ended: ${error.message}`);
          return;
        }

        why = error.message;
      }
    }

    say(`${why}; the watch continues where it stopped.`);
    await new Promise(done => setTimeout(done, pauseMs));
  }
}

function endWatch(why) {
  watching?.connection?.abort();
  watching = null;
  byId("stop").hidden = true;
  say(why);
}

/** Starts again at the first revision if the store has another history, because its revisions mean other changes. */
async function verifyStore(watch) {
  // A restore skips revisions. They look compacted, but the server knows that they aren't in its history.
  const asked = { count_only: true, seen_revision: watch.store?.revision };
  const { header, contains_seen } = await range(watch.key || "\0", "", asked);
  const isSame = watch.store === null || (header.cluster_id === watch.store.cluster_id && contains_seen !== false
    && BigInt(header.revision) >= BigInt(watch.store.revision) && await isInHistory(watch.last));
  watch.connection.signal.throwIfAborted();
  if (!isSame) {
    byId("changes").querySelectorAll("tbody tr").forEach(row => row.classList.add("former"));
    addNotice(`The store was reset or restored after revision ${watch.store.revision}. The changes that were shown before`
      + " may be lost, and are crossed out. The watch starts again at the beginning of the current history.",
    "The store was reset or restored here.");
    Object.assign(watch, { next: 1n, last: null });
  }

  watch.store = header;
}

/** Whether the store still has a put. After a compaction, it can't tell. */
async function isInHistory(put) {
  try {
    const [kv] = put === null ? [] : (await range(put.key, "", { revision: put.mod_revision })).kvs;
    return kv?.mod_revision === put?.mod_revision && kv?.value === put?.value;
  } catch (error) {
    if (!/compacted/.test(error.message)) {
      throw error;
    }

    return true;
  }
}

/** Shows the changes of one stream. Returns after a compaction, and throws when the stream ends in any other way. */
async function followWatch(watch) {
  const { key, isBelow, connection } = watch;
  const request = {
    key: btoa(key || "\0"),
    range_end: isBelow ? btoa(endOf(key)) : "",
    start_revision: String(watch.next),
    progress_notify: true,
  };

  // A member without a leader must end the stream, because it misses the cluster's changes.
  const options = { signal: connection.signal, headers: { "grpc-metadata-hasleader": "true" } };
  try {
    for await (const line of linesOf(await send("watch", { create_request: request }, options))) {
      connection.signal.throwIfAborted();
      const answer = JSON.parse(line);
      const { result, error } = answer;
      if (result?.compact_revision) {
        const [first, last] = [watch.next, BigInt(result.compact_revision) - 1n];
        addNotice(`The changes of ${first < last ? `revisions ${first} to` : "revision"} ${last} were compacted, and`
          + " can't be shown.", "Changes are missing here.");
        watch.next = last + 1n;
        return;
      }

      if (error || result.canceled) {
        const { message, code } = error?.message ? error : answer;
        throw Object.assign(new Error(message ?? result.cancel_reason ?? "The server canceled it."), { code });
      }

      showResult(watch, result);
    }
  } finally {
    connection.abort();
  }

  throw new TypeError("The stream has ended.");
}

function showResult(watch, { header, created, events }) {
  const following = BigInt(header.revision) + 1n;
  if (following > BigInt(watch.store.revision)) {
    watch.store = header;
  }

  if (created) {
    watch.next ||= following;
    const waits = watch.next > following ? ` The store is only at revision ${header.revision}.` : "";
    say(`Watching ${nameOf(watch.key) || "all keys"} from revision ${watch.next}.${waits}`);
  } else if (!events && following > watch.next) {
    // A progress notification: everything up to its revision was delivered, so resume after it.
    watch.next = following;
  }

  for (const { type, kv } of events ?? []) {
    const pair = decoded(kv);
    const what = type === "DELETE" ? "delete" : "put";
    addRow(cell(kv.mod_revision, "mono"), cell(element("span", { class: `tag ${what}` }, what)),
      cell(keyNodes(pair.key), "long"), valueCell(pair.value));
    watch.next = BigInt(kv.mod_revision) + 1n;
    watch.last = what === "put" ? pair : watch.last;
  }
}

/** The lines of a response. Only an error that isn't part of a stream has no final line break. */
async function* linesOf(response) {
  if (!response.ok) {
    yield await response.text();
    return;
  }

  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = "";
  for (let part = await reader.read(); !part.done; part = await reader.read()) {
    const lines = (rest + part.value).split("\n");
    rest = lines.pop();
    yield* lines.filter(line => line !== "");
  }
}

/** Reports a loss above the table, where later rows can't displace it, and marks its place among the rows. */
function addNotice(text, mark) {
  byId("notices").prepend(element("p", { class: "gap" }, text));
  addRow(element("td", { colspan: "4", class: "gap" }, mark));
}

function addRow(...cells) {
  const rows = byId("changes").tBodies[0];
  rows.prepend(element("tr", {}, cells));
  if (rows.childElementCount > changesMax) {
    rows.lastChild.remove();
    byId("dropped").textContent =
      `The table shows only the newest ${many(changesMax)} rows. Older rows that are not shown: ${many(++dropped)}.`;
  }
}

function clearChanges() {
  dropped = 0;
  byId("dropped").replaceChildren();
  byId("notices").replaceChildren();
  byId("changes").tBodies[0].replaceChildren();
}

/** The exact key behind the field's text, since a field can't contain every byte. */
let meant = { text: "", key: "" };

/** Watches one key from a revision, or from now if the revision is empty. */
function watchKey(key, revision) {
  byId("watched").value = textOf(key);
  meant = { text: byId("watched").value, key };
  byId("below").checked = false;
  byId("since").value = revision;
  location.hash = "watch";
  beginWatch(key, false, BigInt(revision));
}

byId("watching").addEventListener("submit", event => {
  event.preventDefault();
  const text = byId("watched").value;
  const key = text === meant.text ? meant.key : bytesOf(text);
  beginWatch(key, byId("below").checked || key === "", BigInt(byId("since").value));
});
byId("stop").addEventListener("click", () => {
  endWatch("Stopped.");
  byId("start").focus();
});
