using System.Security.Cryptography;
using Grpc.Core;
using Vigil.Client;
using Vigil.Core;
using Vigil.Replica;
using Vigil.Seams;
using Vigil.Server;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>Checks what a server reports about itself against what is known from outside.</summary>
internal sealed class SimInspector(
    SimCluster servers, VigilClient client, SimProcess process, SimNetwork network, HistoryRecorder history,
    LeaseBook leases, Action<Law, string> fail)
{
    /// <summary>
    /// The maximum number of seconds by which a server may extend a TTL, either at the grant or after an election.
    /// Both follow from its timeouts.
    /// </summary>
    private const long MaxGrace = 30;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>Performs one check. A server that does not respond in time is not judged.</summary>
    public async Task CheckAsync(StatusStep step)
    {
        var member = step.Member % servers.Names.Count;
        var server = network.Connect(process, servers.Names[member]);
        using var timeout = new CancellationTokenSource(Timeout, process.Clock);
        var begin = process.Clock.GetTimestamp();
        try
        {
            var options = await SimUsers.LogInAsync(server, SimUsers.OperatorOf(servers), timeout.Token);
            await (step.What switch
            {
                StatusKind.Status => CheckStatusAsync(new Api.Maintenance.MaintenanceClient(server), member, options),
                StatusKind.Members => CheckMembersAsync(new Api.Cluster.ClusterClient(server), member, options),
                StatusKind.Leases => CheckLeasesAsync(new Api.Lease.LeaseClient(server), member, options),
                StatusKind.Lease => CheckLeaseAsync(
                    new Api.Lease.LeaseClient(server), member, leases.Find(step.Lease), options),
                StatusKind.Snapshot => CheckSnapshotAsync(timeout.Token),
                StatusKind.Room => DefragmentAsync(new Api.Maintenance.MaintenanceClient(server), options),
                _ => throw Invariant.Unreachable("Unknown kind of status."),
            });
        }
        catch (RpcException failure) when (Api.EtcdErrors.InvalidAuthToken.Is(failure)
            && process.Clock.GetElapsedTime(begin).TotalMilliseconds >= servers.Plan.World.TokenTtlMs)
        {
            // A fault has delayed the call for longer than its token lives.
        }
        catch (RpcException failure) when (!Api.BrokenConnection.Ended(failure))
        {
            StatusCheck.Check(failure, ModelMapping.OutcomeOf(failure), step, fail);
        }
        catch (RpcException)
        {
            // The connection broke before anything was reported.
        }
    }

    private async Task CheckStatusAsync(Api.Maintenance.MaintenanceClient server, int member, CallOptions options)
    {
        using var call = server.StatusAsync(new Api.StatusRequest(), options);
        var status = await call.ResponseAsync;
        CheckHeader(member, status.Header);
        Check(status.Version == Versions.Served, status);
        Check(status.DbSize == status.DbSizeInUse && status.DbSize >= 0 && status.DbSizeQuota >= 0, status);
        Check(status.Leader == 0 || FindServer(status.Leader) is not null, status);
        Check(status.RaftAppliedIndex <= status.RaftIndex, status);
        Check(status.Leader != 0 || status.Errors.Contains(Api.EtcdErrors.NoLeader.Message), status);
        Check(status.Leader == 0 || !status.Errors.Contains(Api.EtcdErrors.NoLeader.Message), status);
    }

    private async Task CheckMembersAsync(Api.Cluster.ClusterClient server, int member, CallOptions options)
    {
        using var call = server.MemberListAsync(new Api.MemberListRequest(), options);
        var list = await call.ResponseAsync;
        // The header has no revision, as in etcd.
        Check(Serves(member, list.Header.MemberId) && list.Header.RaftTerm > 0, list);
        Check(list.Members.Count > 0, list);
        Check(list.Members.Select(other => other.ID).Distinct().Count() == list.Members.Count, list);
        foreach (var other in list.Members)
        {
            var known = (servers.InMemory ?? FindServer(other.ID))?.Identity;

            // A cluster member publishes its client URLs once it has started. Its name is published then too, unless
            // it is an initial member.
            var mayLack = servers.HasMembers;
            Check(known is null || (mayLack && other.Name.Length == 0) || other.Name == known.Name, list);
            Check(
                known is null || (mayLack && other.ClientURLs.Count == 0)
                || other.ClientURLs.SequenceEqual(known.ClientUrls), list);
            Check(known is null || other.PeerURLs.SequenceEqual(known.PeerUrls), list);
        }
    }

    private async Task CheckLeasesAsync(Api.Lease.LeaseClient server, int member, CallOptions options)
    {
        using var call = server.LeaseLeasesAsync(new Api.LeaseLeasesRequest(), options);
        var list = await call.ResponseAsync;
        CheckHeader(member, list.Header);
        Check(list.Leases.All(lease => leases.TimesOf(lease.ID).Count > 0), list);
        Check(list.Leases.Select(lease => lease.ID).Distinct().Count() == list.Leases.Count, list);
    }

    private async Task CheckLeaseAsync(Api.Lease.LeaseClient server, int member, long id, CallOptions options)
    {
        using var call = server.LeaseTimeToLiveAsync(new Api.LeaseTimeToLiveRequest { ID = id, Keys = true }, options);
        var lease = await call.ResponseAsync;
        CheckHeader(member, lease.Header);
        Check(lease.ID == id, lease);
        if (lease.GrantedTTL == 0)
        {
            Check(lease is { TTL: -1, Keys.Count: 0 }, lease);
            return;
        }

        // As in etcd, the remaining TTL of a lease that has expired but not ended yet is negative.

        var keys = lease.Keys.Select(ModelMapping.FromApi).ToList();
        Check(IsGrantOf(lease.GrantedTTL, leases.TimesOf(id)) && lease.TTL <= lease.GrantedTTL + MaxGrace, lease);
        Check(keys.TrueForAll(leases.KeysOf(id).Contains) && keys.Distinct().Count() == keys.Count, lease);
    }

    /// <summary>The TTL was requested, or is the server's minimum if that is larger.</summary>
    private static bool IsGrantOf(long granted, IReadOnlySet<long> requested) => requested.Contains(granted)
        || (granted <= MaxGrace && requested.Any(seconds => seconds < granted));

    private async Task CheckSnapshotAsync(CancellationToken stop)
    {
        var content = new List<byte>();
        var left = new List<(int Length, ulong Remaining)>();
        try
        {
            await foreach (var part in client.SnapshotAsync(stop))
            {
                content.AddRange(part.Blob.Span);
                left.Add((part.Blob.Length, part.RemainingBytes));
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return;
        }
        catch (RpcException rejection) when (rejection.Status.Detail == MaintenanceService.SnapshotUnconfirmed.Detail)
        {
            // The member's own timeout came first.
            return;
        }

        // The hash follows the content.
        var rest = 0UL;
        foreach (var (length, remaining) in left.AsEnumerable().Reverse().Skip(1))
        {
            if (remaining != rest)
            {
                fail(Law.Reported, $"A snapshot reports {remaining} remaining bytes, but {rest} follow.");
            }

            rest += (ulong)length;
        }

        var bytes = content.ToArray();
        var state = bytes.AsSpan(0, bytes.Length - SHA256.HashSizeInBytes);
        if (!SHA256.HashData(state).AsSpan().SequenceEqual(bytes.AsSpan(state.Length)))
        {
            fail(Law.Reported, $"A snapshot does not match its hash.");
        }

        var (store, _) = BackupFormat.Read((at, length) => [bytes.AsMemory((int)at, (int)length)], state.Length);
        var hash = new WatchableStore(store).Hash().Value;
        history.Hash(new HashRecord("a snapshot", 0, hash.CompactRevision, hash.HashRevision, hash.Hash)
        {
            IsOfClient = true,
        });
    }

    private static async Task DefragmentAsync(Api.Maintenance.MaintenanceClient server, CallOptions options)
    {
        using var call = server.DefragmentAsync(new Api.DefragmentRequest(), options);
        await call.ResponseAsync;
    }

    private void CheckHeader(int member, Api.ResponseHeader header) =>
        Check(Serves(member, header.MemberId) && header.Revision >= 1 && header.RaftTerm > 0, header);

    /// <summary>
    /// Whether the ID belongs to the member name at that index. A removed member may return under the same name with
    /// a new ID.
    /// </summary>
    private bool Serves(int member, ulong id) => FindServer(id)?.Name == servers.Names[member];

    private ServerHost? FindServer(ulong id) => servers.Servers.FirstOrDefault(host => host.Identity.MemberId == id);

    private void Check(bool isSo, object answer)
    {
        if (!isSo)
        {
            fail(Law.Reported, $"A server sent an impossible {answer.GetType().Name}: {MessageFormat.Of(answer)}.");
        }
    }
}
