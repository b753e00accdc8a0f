using Grpc.Core;
using Vigil.Core;
using Vigil.Seams;

namespace Vigil.Server.Upkeep;

/// <summary>Compacts the history automatically according to a policy. Only the leader proposes compactions.</summary>
/// <remarks>
/// Every member runs the policy, so that a new leader knows the revisions of the past. It may repeat a compaction of
/// its predecessor, which is harmless.
/// </remarks>
internal sealed class Compactor(LocalMember member, ICompactionPolicy policy, TimeProvider time)
{
    private readonly long _start = time.GetTimestamp();

    /// <summary>Runs until it is cancelled.</summary>
    public async Task RunAsync(CancellationToken ending)
    {
        while (true)
        {
            await LookAsync(ending);
            await LongTimers.DelayAsync(policy.Interval, time, ending);
        }
    }

    private async Task LookAsync(CancellationToken ending)
    {
        var now = time.GetElapsedTime(_start);
        if (policy.Decide(now, member.Store.CurrentRevision) is not { } revision
            || member.Cluster.Status.Leader != member.Identity.MemberId)
        {
            return;
        }

        try
        {
            var result = await member.WriteAsync<CompactResult>(new CompactCommand(revision), ending);
            if (result.IsOk || result.Error == StoreError.Compacted)
            {
                // A higher revision may already have been compacted, which is equivalent.
                policy.Done(now, revision);
                await member.ScrubAsync();
            }
        }
        catch (RpcException)
        {
            // Not committed: the policy will decide again.
        }
    }
}
