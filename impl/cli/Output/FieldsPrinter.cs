using Google.Protobuf;
using Vigil.Api;
using Vigil.Cli.Go;

namespace Vigil.Cli.Output;

/// <summary>
/// The format with one line per field, with names and text in quotes. Source: etcd <c>etcdctl/ctlv3/command</c>.
/// </summary>
internal sealed class FieldsPrinter(Terminal terminal) : IPrinter
{
    public void Put(PutResponse response)
    {
        Header(response.Header);
        if (response.PrevKv is { } before)
        {
            Pair("Prev", before);
        }
    }

    public void Get(RangeResponse response)
    {
        Header(response.Header);
        foreach (var kv in response.Kvs)
        {
            Pair("", kv);
        }

        Field("More", response.More);
        Field("Count", response.Count);
    }

    public void Delete(DeleteRangeResponse response)
    {
        Header(response.Header);
        Field("Deleted", response.Deleted);
        foreach (var before in response.PrevKvs)
        {
            Pair("Prev", before);
        }
    }

    public void Txn(TxnResponse response)
    {
        Header(response.Header);
        Field("Succeeded", response.Succeeded);
        foreach (var op in response.Responses)
        {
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
                    Text("Unknown", op.ToString());
                    break;
            }
        }
    }

    public void Watch(WatchResponse response)
    {
        // As in JsonResponses: Go's client creates the response for a refused watch itself, with an empty header.
        Header(response is { Created: true, Canceled: true } ? new ResponseHeader() : response.Header);
        foreach (var change in response.Events)
        {
            Field("Type", EventNames.Of(change.Type));
            if (change.PrevKv is { } before)
            {
                Pair("Prev", before);
            }

            Pair("", change.Kv);
        }
    }

    private void Header(ResponseHeader? header)
    {
        if (header is not null)
        {
            Field("ClusterID", header.ClusterId);
            Field("MemberID", header.MemberId);
            Field("Revision", header.Revision);
            Field("RaftTerm", header.RaftTerm);
        }
    }

    private void Pair(string prefix, KeyValue kv)
    {
        Text($"{prefix}Key", kv.Key);
        Field($"{prefix}CreateRevision", kv.CreateRevision);
        Field($"{prefix}ModRevision", kv.ModRevision);
        Field($"{prefix}Version", kv.Version);
        Text($"{prefix}Value", kv.Value);
        Field($"{prefix}Lease", kv.Lease);
    }

    private void Field(string name, bool value) => Field(name, value ? "true" : "false");

    private void Field(string name, long value) => terminal.WriteLine($"\"{name}\" : {value}");

    private void Field(string name, ulong value) => terminal.WriteLine($"\"{name}\" : {value}");

    private void Field(string name, string value) => terminal.WriteLine($"\"{name}\" : {value}");

    private void Text(string name, string value) => Field(name, GoQuote.Quote(value));

    private void Text(string name, ByteString value) => Field(name, GoQuote.Quote(value.Span));

    // --- Leases, members, servers.

    public void LeaseGrant(LeaseGrantResponse response)
    {
        Header(response.Header);
        Field("ID", response.ID);
        Field("TTL", response.TTL);
    }

    public void LeaseRevoke(long leaseId, LeaseRevokeResponse response) => Header(response.Header);

    public void LeaseKeepAlive(LeaseKeepAliveResponse response)
    {
        Header(response.Header);
        Field("ID", response.ID);
        Field("TTL", response.TTL);
    }

    public void LeaseTimeToLive(LeaseTimeToLiveResponse response, bool withKeys)
    {
        Header(response.Header);
        Field("ID", response.ID);
        Field("TTL", response.TTL);
        Field("GrantedTTL", response.GrantedTTL);
        foreach (var key in response.Keys)
        {
            Text("Key", key);
        }
    }

    public void LeaseList(LeaseLeasesResponse response)
    {
        Header(response.Header);
        foreach (var lease in response.Leases)
        {
            Field("ID", lease.ID);
        }
    }

    public void MemberList(MemberListResponse response)
    {
        Header(response.Header);
        foreach (var member in response.Members)
        {
            Field("ID", member.ID);
            Text("Name", member.Name);
            Each("PeerURL", member.PeerURLs);
            Each("ClientURL", member.ClientURLs);
            Field("IsLearner", member.IsLearner);
            terminal.WriteLine("");
        }
    }

    public void MemberAdd(MemberAddResponse response) => throw Unsupported();

    public void MemberRemove(ulong id, MemberRemoveResponse response) => throw Unsupported();

    public void MemberUpdate(ulong id, MemberUpdateResponse response) => throw Unsupported();

    public void MemberPromote(ulong id, MemberPromoteResponse response) => throw Unsupported();

    public void MoveLeader(ulong from, ulong to, MoveLeaderResponse response) => throw Unsupported();

    public void Downgrade(string what, DowngradeResponse response) => throw Unsupported();

    public void SnapshotStatus(SnapshotStatus status)
    {
        Field("Hash", (ulong)status.Hash);
        Field("Revision", status.Revision);
        Field("Keys", status.TotalKeys);
        Field("Size", status.TotalBytes);
        if (status.Version.Length > 0)
        {
            terminal.WriteLine($"\"Version\" : {status.Version}");
        }
    }

    public void FileHash(FileHash hash)
    {
        Field("Hash", (ulong)hash.Hash);
        Field("Hash revision", hash.HashRevision);
        Field("Compact revision", hash.CompactRevision);
    }

    public void Alarm(AlarmResponse response)
    {
        Header(response.Header);
        foreach (var alarm in response.Alarms)
        {
            Field("MemberID", alarm.MemberID);
            Field("AlarmType", AlarmNames.Of(alarm.Alarm));
            terminal.WriteLine("");
        }
    }

    public void EndpointStatus(IReadOnlyList<EndpointStatus> statuses)
    {
        foreach (var (endpoint, status) in statuses)
        {
            Header(status.Header);
            Text("Version", status.Version);
            Field("DBSize", status.DbSize);
            Field("Leader", status.Leader);
            Field("IsLearner", status.IsLearner);
            Field("RaftIndex", status.RaftIndex);
            Field("RaftTerm", status.RaftTerm);
            Field("RaftAppliedIndex", status.RaftAppliedIndex);
            Field("Errors", $"[{string.Join(' ', status.Errors)}]");
            Text("Endpoint", endpoint);
            terminal.WriteLine("");
        }
    }

    public void EndpointHealth(IReadOnlyList<EndpointHealth> healths)
    {
        foreach (var health in healths)
        {
            Text("Endpoint", health.Endpoint);
            Field("Health", health.IsHealthy);
            Field("Took", health.Took);
            Field("Error", health.Error);
            terminal.WriteLine("");
        }
    }

    public void EndpointHash(IReadOnlyList<EndpointHash> hashes)
    {
        foreach (var (endpoint, hash) in hashes)
        {
            Header(hash.Header);
            Text("Endpoint", endpoint);
            Field("Hash", (ulong)hash.Hash);
            terminal.WriteLine("");
        }
    }

    private void Each(string name, IEnumerable<string> values)
    {
        foreach (var value in values)
        {
            Text(name, value);
        }
    }

    private static CliException Unsupported() => new("fields not supported as output format", ExitCodes.BadFeature);

    // --- Users, roles and permissions.

    public void Changed(string what, ResponseHeader header) => Header(header);

    public void AuthStatus(AuthStatusResponse response)
    {
        Header(response.Header);
        Field("Enabled", response.Enabled);
        Field("AuthRevision", response.AuthRevision);
    }

    public void UserGet(string name, AuthUserGetResponse response) => Names(response.Header, "Roles", response.Roles);

    public void UserList(AuthUserListResponse response) => Names(response.Header, "Users", response.Users);

    public void RoleList(AuthRoleListResponse response) => Names(response.Header, "Roles", response.Roles);

    public void RoleGet(string name, AuthRoleGetResponse response)
    {
        Header(response.Header);
        foreach (var permission in response.Perm)
        {
            // Two spaces, as in etcdctl.
            Field("PermType", $" {permission.PermType.ToString().ToUpperInvariant()}");
            Text("Key", permission.Key);
            Text("RangeEnd", permission.RangeEnd);
        }
    }

    private void Names(ResponseHeader header, string what, IEnumerable<string> names)
    {
        Header(header);
        terminal.WriteLine($"\"{what}\" :{string.Concat(names.Select(name => $" {GoQuote.Quote(name)}"))}");
    }
}
