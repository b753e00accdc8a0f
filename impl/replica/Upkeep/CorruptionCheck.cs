using Grpc.Core;
using Vigil.Api;
using Vigil.Api.Peers;
using Vigil.Core;
using Vigil.Raft;
using Vigil.Seams;
using Vigil.Server.Node;
using Vigil.Server.Node.Peers;
using Vigil.Storage;

namespace Vigil.Server.Upkeep;

/// <summary>
/// Compares this member's content with that of the others: after the start, when it has caught up, and at regular
/// intervals. A member that differs from a majority must stop, or it would serve corrupt data or send it to others in
/// a snapshot.
/// </summary>
/// <remarks>
/// In etcd, the leader raises the CORRUPT alarm for the whole cluster, which then refuses writes. Here this only
/// happens if there is no majority, so that it is unknown which data is correct.
/// </remarks>
internal sealed class CorruptionCheck(
    LocalMember member,
    IPeerConnector connector,
    TimeProvider time,
    NodeOptions options,
    Action<StorageException> onCorrupt)
{
    /// <summary>The time between attempts, in which the others can catch up and compact to the same revision.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    private const int AttemptsMax = 10;

    /// <summary>Runs until it is cancelled.</summary>
    public async Task RunAsync(CancellationToken ending)
    {
        while (true)
        {
            for (var i = 0; i < AttemptsMax && !await TryAsync(ending); i++)
            {
                await LongTimers.DelayAsync(Pause, time, ending);
            }

            await LongTimers.DelayAsync(options.CorruptCheckInterval, time, ending);
        }
    }

    /// <returns>Whether the comparison had a result.</returns>
    private async Task<bool> TryAsync(CancellationToken ending)
    {
        HashResult own;
        TimeSpan took;
        try
        {
            await member.Cluster.ConfirmReadAsync(ending);
            var begin = time.GetTimestamp();
            own = member.Store.Hash().Value;
            took = time.GetElapsedTime(begin);
        }
        catch (Exception e) when (e is RpcException or StorageException or OutOfMemoryException)
        {
            // The node itself reports a file that can't be read, and stops. Memory may be free at the next attempt.
            return false;
        }

        // The others read as much as this member has, and may do so for several callers at once.
        var timeout = options.RequestTimeout + (4 * took);
        var members = member.Cluster.Members;
        var others = await Task.WhenAll(members
            .Where(other => other.ID != member.Identity.MemberId)
            .Select(other => HashOfAsync(other, own, timeout, ending)));
        var known = others.OfType<uint>().ToList();
        var (hash, count) = known.Append(own.Hash).CountBy(hash => hash).MaxBy(pair => pair.Value);
        var isMajority = count >= Majority.Of(members.Count);

        if (isMajority && hash != own.Hash)
        {
            onCorrupt(new StorageException(
                $"the data of this member differ at revision {own.HashRevision} from those that {count} of"
                + $" {members.Count} members agree on: its disk corrupted them, or this is a bug. Remove it from the"
                + " cluster, and add it again with an empty directory"));
        }
        else if (!isMajority && known.Count == members.Count - 1)
        {
            await RaiseAsync(ending);
        }

        return isMajority || known.Count == members.Count - 1;
    }

    /// <summary>Gets another member's hash of the same history.</summary>
    /// <returns>Null if the member can't be reached, is behind, or was compacted at another revision.</returns>
    private async Task<uint?> HashOfAsync(Api.Member other, HashResult own, TimeSpan timeout, CancellationToken ending)
    {
        using var deadline = LongTimers.CancelAfter(timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, ending);
        try
        {
            var request = new HashCall { Cluster = member.Identity.ClusterId, Revision = own.HashRevision };
            using var call = new Peer.PeerClient(connector.Connect(other))
                .HashAsync(request, cancellationToken: either.Token);
            var answer = await call.ResponseAsync;
            var isComparable = answer.Kind == StoreHash.Kind
                && answer.Revision == own.HashRevision
                && (answer.CompactRevision == own.CompactRevision);
            return isComparable ? answer.Hash : null;
        }
        catch (Exception e) when (e is RpcException or IOException or OperationCanceledException)
        {
            ending.ThrowIfCancellationRequested();
            return null;
        }
    }

    /// <summary>It is unknown which data is correct, so nothing may be written until an operator has decided.</summary>
    private async Task RaiseAsync(CancellationToken ending)
    {
        var request = new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Activate, Alarm = AlarmType.Corrupt };
        try
        {
            await member.Cluster.AlarmAsync(request, ending);
        }
        catch (RpcException)
        {
            // Not committed: the next check raises it.
        }
    }
}
