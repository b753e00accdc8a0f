using Grpc.Core;
using Vigil.Core;
using Vigil.Seams;

namespace Vigil.Replica;

/// <summary>Compacts the history automatically according to a policy. Only the leader proposes compactions.</summary>
/// <remarks>
/// Every member runs the policy, so that a new leader knows the revisions of the past. It may repeat a compaction of
/// its predecessor, which is harmless.
/// </remarks>
internal sealed class Compactor(LocalMember member, ICompactionPolicy policy, TimeProvider time)
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    private readonly long _start = time.GetTimestamp();

    /// <summary>The latest evaluation. Each evaluation waits for its predecessor.</summary>
    private Task _latest = Task.CompletedTask;

    /// <summary>The ages of the revisions of earlier runs; null if they are not recorded.</summary>
    public RevisionAges? Ages { get; init; }

    /// <summary>Runs until it is cancelled.</summary>
    public async Task RunAsync(CancellationToken ending)
    {
        while (true)
        {
            await EvaluateAsync(isStart: false, ending);
            await LongTimers.DelayAsync(policy.Interval, time, ending);
        }
    }

    /// <summary>Applies the policy as soon as the member has a leader and has replayed its WAL.</summary>
    public async Task CatchUpAsync(CancellationToken ending)
    {
        while (true)
        {
            try
            {
                await member.Cluster.ConfirmReadAsync(ending);
                await EvaluateAsync(isStart: true, ending);
                return;
            }
            catch (RpcException)
            {
                await LongTimers.DelayAsync(RetryPause, time, ending);
            }
        }
    }

    /// <summary>Applies the policy now. Any thread may call this method.</summary>
    /// <param name="isStart">Whether the member has just replayed its WAL.</param>
    /// <param name="ending">Stops waiting for the compaction.</param>
    public async Task EvaluateAsync(bool isStart, CancellationToken ending)
    {
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await Interlocked.Exchange(ref _latest, ended.Task);
        try
        {
            if (Ages is { } ages)
            {
                await (isStart ? ages.LoadAsync(member.Store.CurrentRevision) : ValueTask.CompletedTask);
                await ages.RecordAsync(member.Store.CurrentRevision);
            }

            await LookAsync(ending);
        }
        finally
        {
            ended.SetResult();
        }
    }

    /// <summary>Compacts the history that retention has kept only for scans, to make room for a write.</summary>
    /// <remarks>The scans that needed this history fail. Without such history, the method does nothing.</remarks>
    public static async Task OvertakeScansAsync(LocalMember member, CancellationToken cancellationToken)
    {
        var retained = member.Store.RetainedRevision;
        if (retained > member.Store.CompactRevision)
        {
            // The store rejects it only if another compaction has passed the revision.
            await member.WriteAsync<CompactResult>(new CompactCommand(retained), cancellationToken);
        }
    }

    /// <summary>Whether a server can afford to keep history for scans. An embedded store has no quota.</summary>
    private bool HasRoomToWait() => !member.Alarms.IsNoSpace && member.Budget.UsesAtMost(tenths: 9)
        && (member.Limits.QuotaBytes <= 0 || member.Store.SizeBytes < member.Limits.QuotaBytes / 2);

    private long? Decide(TimeSpan now)
    {
        var current = member.Store.CurrentRevision;
        var decided = policy.Decide(now, current);
        if (policy is RevisionCompaction && decided is { } oldest)
        {
            // Skipped revisions don't count, or a restore would compact the history of its backup.
            var retained = member.Store.Timeline.CountBack(current, current - oldest);
            decided = retained == oldest || retained > member.Store.CompactRevision ? retained : null;
        }

        return Ages?.FindExpired() is { } expired && expired > Math.Max(decided ?? 0, member.Store.CompactRevision)
            ? expired
            : decided;
    }

    private async Task LookAsync(CancellationToken ending)
    {
        var now = time.GetElapsedTime(_start);
        if (Decide(now) is not { } decided
            || member.Cluster.Status.Leader != member.Identity.MemberId)
        {
            return;
        }

        var revision = HasRoomToWait() ? member.Store.LimitCompaction(decided, time) : decided;
        var isWaiting = revision < decided;
        if (isWaiting && revision <= member.Store.CompactRevision)
        {
            return;
        }

        try
        {
            var result = await member.WriteAsync<CompactResult>(new CompactCommand(revision), ending);
            if (result.IsOk || result.Error == StoreError.Compacted)
            {
                // A higher revision may already have been compacted, which is equivalent. After a wait for a scan, the
                // policy decides again.
                if (!isWaiting)
                {
                    policy.Done(now, revision);
                }

                await member.ScrubAsync();
            }
        }
        catch (RpcException)
        {
            // Not committed: the policy will decide again.
        }
    }
}
