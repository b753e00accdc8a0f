// Shows the members, their alarms and the leases.

const leasesMax = 200;

async function showMembers() {
  const { signal } = session;
  const { members = [] } = await call("cluster/member/list");
  const own = await call("maintenance/status");
  members.sort((one, other) => (one.name ?? "").localeCompare(other.name ?? ""));
  const rows = await Promise.all(members.map(async member => {
    const status = member.ID === own.header.member_id ? own : await statusOf(member);
    return [
      element("th", { scope: "row" }, member.name || "(not started)"), cell(hex(member.ID), "mono"),
      cell(element("span", { class: `tag ${status ? "good" : "warn"}` }, status ? "reachable" : "not reachable from here")),
      cell(member.ID === own.leader ? "leader" : member.isLearner ? "learner" : "follower"),
      cell(status?.header ? sizeOf(status.dbSize) : ""), cell(status?.raftAppliedIndex ?? "", "mono"),
      cell((member.clientURLs ?? []).join(" "), "mono"),
    ];
  }));
  signal.throwIfAborted();
  fillTable(byId("member-list"), ["name", "id", "state", "role", "data", "applied", "client URLs"], rows);
  await showAlarms(members);
}

/** The status of another member; empty if it responds but doesn't share its status with this page; otherwise null. */
async function statusOf(member) {
  for (const at of member.clientURLs ?? []) {
    const signal = AbortSignal.timeout(2000);
    try {
      // Another member is another origin. Unless --cors lists this page, the browser reveals only that it responds.
      await fetch(`${at}/version`, { mode: "no-cors", signal });
    } catch {
      // The member is down or in a network that this browser can't reach; its row says so.
      continue;
    }

    const status = await send("maintenance/status", {}, { at, signal }).then(answer => answer.json()).catch(() => ({}));
    if (!status.header || status.header.member_id === member.ID) {
      return status;
    }
  }

  return null;
}

function sizeOf(bytes = 0) {
  const unit = Math.min(4, Math.floor(Math.log2(Math.max(1, Number(bytes))) / 10));
  return `${(Number(bytes) / 2 ** (10 * unit)).toFixed(unit > 0 ? 1 : 0)} ${["B", "KiB", "MiB", "GiB", "TiB"][unit]}`;
}

async function showAlarms(members) {
  const { alarms = [] } = await call("maintenance/alarm", { action: "GET" });
  const nameOf = id => members.find(member => member.ID === id)?.name ?? "no member";
  byId("alarms").replaceChildren(...alarms.length === 0
    ? [element("p", { class: "hint" }, "No alarms.")]
    : alarms.map(({ memberID, alarm }) => element("p", {},
      element("span", { class: "tag bad" }, alarm), ` at ${nameOf(memberID)}`,
      button("Disarm", () => guarded(async () => {
        await call("maintenance/alarm", { action: "DEACTIVATE", memberID, alarm });
        await showMembers();
      })))));
}

/** Turns a denial into null: a restricted user has made no mistake. */
function unlessDenied(error) {
  if (!isDenied(error)) {
    throw error;
  }

  return null;
}

async function showLeases() {
  const listed = await call("lease/leases").catch(unlessDenied);
  const leases = listed?.leases ?? [];
  byId("lease-hint").textContent = listed === null ? "You may not list the leases, because some have others' keys."
    : leases.length === 0 ? "No leases."
    : leases.length > leasesMax ? `${many(leases.length)} in all; the first ${leasesMax} are shown.` : "";
  const rows = await Promise.all(leases.slice(0, leasesMax).map(async ({ ID }) => {
    const whole = await call("lease/timetolive", { ID, keys: true }).catch(unlessDenied);
    const { TTL = 0, grantedTTL, keys = [] } = whole ?? await call("lease/timetolive", { ID });
    return [
      element("th", { scope: "row", class: "mono" }, hex(ID)), cell(TTL < 0 ? "expired" : `${TTL} of ${grantedTTL} s`),
      whole === null ? cell("You may not read its keys.", "hint")
        : cell(keys.map(key => button(keyNodes(atob(key)), () => goTo("keys", atob(key)), { class: "plain" }))),
      cell(whole && button("Revoke…", () => revoke(ID, keys.length), { class: "danger" })),
    ];
  }));
  fillTable(byId("lease-list"), ["id", "time left", "keys", ""], rows);
}

async function revoke(ID, keys) {
  const question = `This revokes lease ${hex(ID)} and deletes ${counted(keys, "key")}.`;
  if (await confirmed("Revoke a lease", question, "Revoke")) {
    await guarded(async () => {
      await call("lease/revoke", { ID });
      await showLeases();
    });
  }
}
