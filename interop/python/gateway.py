"""Uses etcd's JSON gateway as Python programs do: by etcd3gw, and by tooz over it.

    /usr/bin/python3 interop/python/gateway.py <port>

Prints the number of successful checks; exits with 1 at the first that fails.
"""
import base64
import queue
import sys
import threading

import etcd3gw
from etcd3gw import exceptions
from etcd3gw.client import Etcd3Client
from tooz import coordination

TIMEOUT = 30
held = 0

# Debian's tooz passes an API path that its etcd3gw.client() doesn't accept, although the class does.
etcd3gw.client = Etcd3Client


def check(what, expected, actual):
    global held
    if expected != actual:
        sys.exit(f"FAILED: {what}: expected {expected!r}, got {actual!r}")
    held += 1


def raises(what, kind, call):
    try:
        answer = call()
    except kind:
        check(what, True, True)
    else:
        sys.exit(f"FAILED: {what}: expected {kind.__name__}, got {answer!r}")


def keys(client):
    check("put", True, client.put("app/colour", "green"))
    check("get", [b"green"], client.get("app/colour"))
    check("create what is there", False, client.create("app/colour", "red"))
    check("replace", True, client.replace("app/colour", "green", "blue"))
    client.put("app/size", "9")
    found = [(pair["key"], value) for value, pair in client.get_prefix("app/", sort_order="descend")]
    check("a prefix, sorted", [(b"app/size", b"9"), (b"app/colour", b"blue")], found)
    check("delete", True, client.delete("app/size"))
    check("get what is gone", [], client.get("app/size"))
    check("status", True, "version" in client.status())
    check("members", 1, len(client.members()))


def leases(client):
    lease = client.lease(ttl=60)
    client.put("held", "x", lease)
    check("the keys of a lease", [b"held"], lease.keys())
    check("a lease is renewed", 60, lease.refresh())
    check("a lease is revoked", True, lease.revoke())
    check("its key is gone", [], client.get("held"))
    raises("a lease is revoked twice", exceptions.Etcd3Exception, lease.revoke)


def watches(client):
    events = queue.Queue()
    watcher = etcd3gw.watch.Watcher(client, "watched", events.put, start_revision="1")
    client.put("watched", "1")
    client.put("watched", "2")
    client.delete("watched")
    seen = [events.get(timeout=TIMEOUT) for _ in range(3)]
    watcher.stop()
    check("a watch", [b"1", b"2", None], [event["kv"].get("value") for event in seen])
    check("a deletion", "DELETE", seen[2].get("type"))


def locks(client):
    with client.lock("a lock", ttl=60) as lock:
        check("a lock is held", True, lock.is_acquired())
        check("nobody else gets it", False, client.lock("a lock", ttl=60).acquire())
    check("it is free again", True, client.lock("a lock", ttl=60).acquire())


def elections(client):
    """Calls the gateway directly, since etcd3gw has no functions for these."""
    def call(path, **request):
        return client.post(client.get_url(f"/election/{path}"), json=request)

    name = base64.b64encode(b"post").decode()
    first, second = client.lease(ttl=60), client.lease(ttl=60)
    elected = queue.Queue()

    def campaign(lease, value):
        value = base64.b64encode(value).decode()
        elected.put(call("campaign", name=name, lease=lease.id, value=value)["leader"])

    def leads():
        return base64.b64decode(call("leader", name=name)["kv"]["value"])

    campaign(first, b"one")
    leader = elected.get(timeout=TIMEOUT)
    threading.Thread(target=campaign, args=(second, b"two"), daemon=True).start()
    check("who came first leads", b"one", leads())
    call("resign", leader=leader)
    check("then the other", str(second.id), elected.get(timeout=TIMEOUT)["lease"])
    check("and says so", b"two", leads())


def coordinated(port):
    def start(name):
        coordinator = coordination.get_coordinator(
            f"etcd3+http://127.0.0.1:{port}?api_version=v3&timeout={TIMEOUT}", name)
        coordinator.start(start_heart=True)
        return coordinator

    one, two = start(b"one"), start(b"two")
    lock = one.get_lock(b"backup")
    check("tooz: a lock", True, lock.acquire())
    check("tooz: it is taken", False, two.get_lock(b"backup").acquire(blocking=False))
    check("tooz: it is released", True, lock.release())
    check("tooz: it is free", True, two.get_lock(b"backup").acquire(blocking=False))

    one.create_group(b"workers").get()
    raises("tooz: a group that is there", coordination.GroupAlreadyExist, one.create_group(b"workers").get)
    one.join_group(b"workers", b"fast").get()
    two.join_group(b"workers").get()
    check("tooz: members", {b"one", b"two"}, set(two.get_members(b"workers").get()))
    check("tooz: capabilities", b"fast", two.get_member_capabilities(b"workers", b"one").get())
    raises("tooz: a group with members stays", coordination.GroupNotEmpty, one.delete_group(b"workers").get)
    one.leave_group(b"workers").get()
    check("tooz: who is left", {b"two"}, set(one.get_members(b"workers").get()))
    two.leave_group(b"workers").get()
    one.delete_group(b"workers").get()
    check("tooz: groups", [], one.get_groups().get())
    one.stop()
    two.stop()


def main():
    port = int(sys.argv[1])
    client = Etcd3Client(host="127.0.0.1", port=port, api_path="/v3/", timeout=TIMEOUT)
    for part in (keys, leases, watches, locks, elections):
        part(client)
    coordinated(port)
    print(f"{held} checks held")


if __name__ == "__main__":
    main()
