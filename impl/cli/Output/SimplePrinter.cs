using System.Globalization;
using System.Text;
using Google.Protobuf;
using Vigil.Api;
using Vigil.Client;

namespace Vigil.Cli.Output;

/// <summary>
/// etcdctl's default format: a key and a value, one per line. Source: etcd <c>etcdctl/ctlv3/command</c>.
/// </summary>
internal sealed class SimplePrinter(Terminal terminal, bool isValueOnly, bool isHex) : IPrinter
{
    public void Put(PutResponse response)
    {
        terminal.WriteLine("OK");
        if (response.PrevKv is { } before)
        {
            Pair(before);
        }
    }

    public void Get(RangeResponse response)
    {
        foreach (var kv in response.Kvs)
        {
            Pair(kv);
        }
    }

    public void Delete(DeleteRangeResponse response)
    {
        terminal.WriteLine(response.Deleted.ToString(CultureInfo.InvariantCulture));
        foreach (var before in response.PrevKvs)
        {
            Pair(before);
        }
    }

    public void Txn(TxnResponse response)
    {
        terminal.WriteLine(response.Succeeded ? "SUCCESS" : "FAILURE");
        foreach (var op in response.Responses)
        {
            terminal.WriteLine("");
            switch (op.ResponseCase)
            {
                case ResponseOp.ResponseOneofCase.ResponsePut:
                    Put(op.ResponsePut);
                    break;
                case ResponseOp.ResponseOneofCase.ResponseRange:
                    Get(op.ResponseRange);
                    break;
                case ResponseOp.ResponseOneofCase.ResponseDeleteRange:
                    Delete(op.ResponseDeleteRange);
                    break;
                default:
                    terminal.WriteLine($"unexpected response {op}");
                    break;
            }
        }
    }

    public void Watch(WatchResponse response)
    {
        foreach (var change in response.Events)
        {
            terminal.WriteLine(EventNames.Of(change.Type));
            if (change.PrevKv is { } before)
            {
                Pair(before);
            }

            Pair(change.Kv);
        }
    }

    private void Pair(KeyValue kv)
    {
        if (!isValueOnly)
        {
            Bytes(kv.Key);
        }

        Bytes(kv.Value);
    }

    private void Bytes(ByteString bytes)
    {
        if (isHex)
        {
            terminal.WriteLine(string.Concat(bytes.Select(one => $"\\x{one:x2}")));
        }
        else
        {
            terminal.WriteLine(bytes.Span);
        }
    }

    // --- Leases, members, servers.

    public void LeaseGrant(LeaseGrantResponse response) =>
        terminal.WriteLine($"lease {response.ID:x16} granted with TTL({response.TTL}s)");

    public void LeaseRevoke(long leaseId, LeaseRevokeResponse response) =>
        terminal.WriteLine($"lease {leaseId:x16} revoked");

    public void LeaseKeepAlive(LeaseKeepAliveResponse response) =>
        terminal.WriteLine($"lease {response.ID:x16} keepalived with TTL({response.TTL})");

    public void LeaseTimeToLive(LeaseTimeToLiveResponse response, bool withKeys)
    {
        if (response is { GrantedTTL: 0, TTL: -1 })
        {
            terminal.WriteLine($"lease {response.ID:x16} already expired");
            return;
        }

        var line = new MemoryStream();
        line.Write(Encoding.UTF8.GetBytes(
            $"lease {response.ID:x16} granted with TTL({response.GrantedTTL}s), remaining({response.TTL}s)"));
        if (withKeys)
        {
            var separator = ", attached keys(["u8.ToArray();
            foreach (var key in response.Keys)
            {
                line.Write(separator);
                line.Write(key.Span);
                separator = " "u8.ToArray();
            }

            line.Write(response.Keys.Count == 0 ? ", attached keys([])"u8 : "])"u8);
        }

        terminal.WriteLine(line.ToArray());
    }

    public void LeaseList(LeaseLeasesResponse response)
    {
        terminal.WriteLine($"found {response.Leases.Count} leases");
        foreach (var lease in response.Leases)
        {
            terminal.WriteLine($"{lease.ID:x16}");
        }
    }

    public void MemberList(MemberListResponse response) => Print(Rows.Of(response));

    public void Alarm(AlarmResponse response)
    {
        foreach (var alarm in response.Alarms)
        {
            // The trailing space is etcdctl's, which prints Go's text format of the message, where default values are
            // omitted.
            var member = alarm.MemberID == 0 ? "" : $"memberID:{alarm.MemberID} ";
            var type = alarm.Alarm == AlarmType.None ? "" : $"alarm:{AlarmNames.Of(alarm.Alarm)} ";
            terminal.WriteLine(member + type);
        }
    }

    public void EndpointStatus(IReadOnlyList<EndpointStatus> statuses) => Print(Rows.Of(statuses));

    public void EndpointHealth(IReadOnlyList<EndpointHealth> healths)
    {
        // Printed to stderr, as in etcdctl.
        foreach (var (endpoint, took, error) in healths)
        {
            terminal.Error.WriteLine(error.Length == 0
                ? $"{endpoint} is healthy: successfully committed proposal: took = {took}"
                : $"{endpoint} is unhealthy: failed to commit proposal: {error}");
        }
    }

    public void EndpointHash(IReadOnlyList<EndpointHash> hashes) => Print(Rows.Of(hashes));

    private void Print(IEnumerable<string[]> rows)
    {
        foreach (var row in rows)
        {
            terminal.WriteLine(string.Join(", ", row));
        }
    }

    // --- Membership changes; ids are right-aligned like with Go's %16x.

    public void MemberAdd(MemberAddResponse response)
    {
        var kind = response.Member.IsLearner ? " as learner " : " ";
        Member(response.Member.ID, $"added{kind}to", response.Header);
    }

    public void MemberRemove(ulong id, MemberRemoveResponse response) => Member(id, "removed from", response.Header);

    public void MemberUpdate(ulong id, MemberUpdateResponse response) => Member(id, "updated in", response.Header);

    public void MemberPromote(ulong id, MemberPromoteResponse response) => Member(id, "promoted in", response.Header);

    public void MoveLeader(ulong from, ulong to, MoveLeaderResponse response) =>
        terminal.WriteLine($"Leadership transferred from {from:x} to {to:x}");

    public void Downgrade(string what, DowngradeResponse response) =>
        terminal.WriteLine($"Downgrade {what} success, cluster version {response.Version}");

    public void SnapshotStatus(SnapshotStatus status) => Print(Rows.Of(status));

    public void FileHash(FileHash hash) => Print(Rows.Of(hash));

    private void Member(ulong id, string what, ResponseHeader header) =>
        terminal.WriteLine($"Member {$"{id:x}",16} {what} cluster {$"{header.ClusterId:x}",16}");

    // --- Users, roles and permissions.

    public void Changed(string what, ResponseHeader header) => terminal.WriteLine(what);

    public void AuthStatus(AuthStatusResponse response)
    {
        terminal.WriteLine($"Authentication Status: {(response.Enabled ? "true" : "false")}");
        terminal.WriteLine($"AuthRevision: {response.AuthRevision}");
    }

    public void UserGet(string name, AuthUserGetResponse response)
    {
        terminal.WriteLine($"User: {name}");
        terminal.WriteLine($"Roles:{string.Concat(response.Roles.Select(role => $" {role}"))}");
    }

    public void UserList(AuthUserListResponse response) => Print(response.Users.Select(user => (string[])[user]));

    public void RoleList(AuthRoleListResponse response) => Print(response.Roles.Select(role => (string[])[role]));

    public void RoleGet(string name, AuthRoleGetResponse response)
    {
        terminal.WriteLine($"Role {name}");
        Permissions("KV Read:", name, response.Perm.Where(known => known.PermType != Permission.Types.Type.Write));
        Permissions("KV Write:", name, response.Perm.Where(known => known.PermType != Permission.Types.Type.Read));
    }

    private void Permissions(string title, string role, IEnumerable<Permission> permissions)
    {
        terminal.WriteLine(title);
        if (role == "root")
        {
            // Root has full access and no listed permissions.
            terminal.WriteLine("\t[, <open ended>");
            return;
        }

        foreach (var permission in permissions)
        {
            var (key, end) = (ByteText.Of(permission.Key.Span), ByteText.Of(permission.RangeEnd.Span));
            if (end.Length == 0)
            {
                terminal.WriteLine($"\t{key}");
                continue;
            }

            var isPrefix = permission.RangeEnd.Equals(KeySelector.Prefix(permission.Key.Span).RangeEnd);
            terminal.WriteLine(
                $"\t[{key}, {(end == "\0" ? "<open ended>" : $"{end})")}{(isPrefix ? $" (prefix {key})" : "")}");
        }
    }
}
