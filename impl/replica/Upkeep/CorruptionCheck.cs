using Grpc.Core;
using Vigil.Api;
using Vigil.Api.Peers;
using Vigil.Seams;
using Vigil.Storage;

namespace Vigil.Replica;

/// <summary>
/// Compares this member's data with the other members' data: after the start, after copying data, when another member
/// has found a difference, and at regular intervals. A member that differs from a majority of witnesses stops.
/// </summary>
/// <remarks>
/// In etcd, the leader raises the CORRUPT alarm for the whole cluster, which then refuses writes. Here this only
/// happens if there is no majority, so that it is unknown which data is correct.
/// </remarks>
internal sealed class CorruptionCheck(
    ClusterNode node, IPeerConnector connector, TimeProvider time, Action<StorageException> onCorrupt)
{
    private const int MaxAttempts = 10;

    /// <summary>Stands for the revision that this member has when it compares.</summary>
    private const long Current = 0;

    /// <summary>The attempts in which an absent member can still settle a difference before CORRUPT.</summary>
    private const int AttemptsBeforeAlarm = 3;

    /// <summary>The time between attempts, in which the others can catch up and compact to the same revision.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    /// <summary>The time that this member last needed for its hash.</summary>
    private TimeSpan _hashTime;

    /// <summary>Runs until it is cancelled.</summary>
    public async Task RunAsync(CancellationToken ending)
    {
        while (true)
        {
            var due = node.Verification.BeginComparison();
            await CheckAsync(ending);

            try
            {
                using var either = CancellationTokenSource.CreateLinkedTokenSource(due, ending);
                await LongTimers.DelayAsync(node.Options.CorruptCheckInterval, time, either.Token);
            }
            catch (OperationCanceledException) when (due.IsCancellationRequested)
            {
                // A member that receives one snapshot after another must not keep all members hashing.
                await LongTimers.DelayAsync(Pause + (10 * _hashTime), time, ending);
            }
        }
    }

    /// <summary>Repeats the comparison until it has a result.</summary>
    private async Task CheckAsync(CancellationToken ending)
    {
        var differences = 0;
        var attempt = 0;
        var revision = Current;
        while (attempt < MaxAttempts)
        {
            // A leader may have to send a snapshot before it can confirm a read, and must compare before that.
            var isCurrent = await TryCatchUpAsync(ending);
            while (!isCurrent && node.Status.Leader != node.Id)
            {
                await LongTimers.DelayAsync(node.Options.TickInterval, time, ending);
                isCurrent = await TryCatchUpAsync(ending);
            }

            if (await CompareAsync(revision, ending) is { } comparison)
            {
                if (TrySettle(comparison, isCurrent, isFirstAttempt: attempt == 0))
                {
                    return;
                }

                // While writes continue, a slow member never has the current revision. It reaches this one soon.
                var isRepeated = revision == Current && isCurrent && comparison.Differing.Count == 0;
                revision = isRepeated ? comparison.Revision : Current;

                // Only comparisons count as attempts, because no snapshot is sent before the first comparison.
                attempt++;
                var isLastChance = comparison.IsComplete || attempt == MaxAttempts;
                var isAlarmDue = comparison is { IsVerified: false, Differing.Count: > 0 }
                    && (++differences >= AttemptsBeforeAlarm || isLastChance);
                if (isAlarmDue && await TryRaiseAlarmAsync(ending))
                {
                    return;
                }
            }

            await LongTimers.DelayAsync(Pause, time, ending);
        }
    }

    /// <summary>Reports and records a comparison.</summary>
    /// <returns>Whether no further attempt is needed.</returns>
    private bool TrySettle(HashComparison comparison, bool isCurrent, bool isFirstAttempt)
    {
        var differing = comparison.Differing;
        differing.ForEach(other => node.Parts.Observer?.DataDiffers(other, comparison.Revision));
        if (comparison.IsOutvoted)
        {
            onCorrupt(new StorageException(
                $"the data of this member differs at revision {comparison.Revision} from the data that a majority of"
                + " the voters agree on. The cause is disk corruption or a bug. Keep this directory. Remove the member"
                + " from the cluster, and add it again with a new directory"));
            return true;
        }

        if (comparison.IsVerified && isCurrent)
        {
            node.Verification.NoteVerified();
            return true;
        }

        // A member that was only slightly behind gets a second chance to object before snapshots are sent.
        if (comparison.IsUnopposed || differing.Count > 0 || !isFirstAttempt)
        {
            node.Verification.NoteCompared(comparison.Agreeing, differing);
        }

        return comparison.IsUnopposed && isCurrent && !isFirstAttempt;
    }

    private async Task<bool> TryCatchUpAsync(CancellationToken ending)
    {
        if (node.Status.Leader == 0)
        {
            return false;
        }

        try
        {
            await node.ConfirmReadAsync(ending);
            return true;
        }
        catch (RpcException)
        {
            return false;
        }
    }

    /// <remarks>
    /// A member with another history can have a revision that the others never reach. It then compares at the revision
    /// at which they found a difference.
    /// </remarks>
    private async Task<HashComparison?> CompareAsync(long revision, CancellationToken ending)
    {
        var isSufficient = revision >= Math.Max(node.Store.CompactRevision, node.Verification.DisputedRevision);
        var current = await CompareAtAsync(isSufficient ? revision : Current, ending);
        return current is { Agreeing.Count: 1, Differing.Count: 0 }
            && node.Verification.DisputedRevision is > 0 and var disputed
            && await CompareAtAsync(disputed, ending) is { IsVerified: false, Differing.Count: > 0 } earlier
                ? earlier
                : current;
    }

    /// <returns>Null if this member can't compute its hash.</returns>
    private async Task<HashComparison?> CompareAtAsync(long revision, CancellationToken ending)
    {
        HashAnswer own;
        try
        {
            var begin = time.GetTimestamp();
            own = DataHashes.Of(node.Store, node.Verification, revision);
            _hashTime = time.GetElapsedTime(begin);
        }
        catch (Exception e) when (e is StorageException or OutOfMemoryException)
        {
            // The node itself reports a file that can't be read, and stops. Memory may be free at the next attempt.
            return null;
        }

        var hashes = await Task.WhenAll(node.Members.Select(
            async member => (member, member.ID == node.Id ? own : await HashOfAsync(member, own, ending))));
        return new HashComparison(own, hashes);
    }

    /// <summary>Gets another member's hash of the same history.</summary>
    /// <returns>Null if the member can't be reached, is behind, or was compacted at another revision.</returns>
    private async Task<HashAnswer?> HashOfAsync(Api.Member other, HashAnswer own, CancellationToken ending)
    {
        // The others read as much as this member has, and may do so for several callers at once.
        using var deadline = LongTimers.CancelAfter(node.Options.RequestTimeout + (4 * _hashTime), time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, ending);
        try
        {
            var request = new HashCall { Cluster = node.ClusterId, Revision = own.Revision, Caller = own };
            using var call = new Peer.PeerClient(connector.Connect(other))
                .HashAsync(request, cancellationToken: either.Token);
            var answer = await call.ResponseAsync;
            return DataHashes.AreComparable(answer, own) ? answer : null;
        }
        catch (Exception e) when (
            e is RpcException or IOException or OperationCanceledException || PeerLinks.IsInvalidAddress(e))
        {
            ending.ThrowIfCancellationRequested();
            return null;
        }
    }

    /// <summary>It is unknown which data is correct, so nothing may be written until an operator has decided.</summary>
    private async Task<bool> TryRaiseAlarmAsync(CancellationToken ending)
    {
        if (node.Parts.Alarms.IsRaised(memberId: 0, AlarmType.Corrupt))
        {
            return true;
        }

        var request = new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Activate, Alarm = AlarmType.Corrupt };
        try
        {
            await node.AlarmAsync(request, ending);
            return true;
        }
        catch (RpcException)
        {
            return false;
        }
    }
}
