using Vigil.Core;
using Vigil.Seams;

namespace Vigil.Replica;

/// <summary>The background work of a member: expiring leases, compacting history and freeing its memory.</summary>
/// <remarks>In a durable member, the node expires the leases, and compactions go through the log.</remarks>
internal sealed class MemberUpkeep(
    LocalMember member,
    Compactor? compactor,
    CorruptionCheck? corruption,
    TimeProvider time,
    TimeProvider retentionTime,
    Supervisor supervisor) : IDisposable
{
    /// <summary>The time before failed work is restarted.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(10);

    private readonly CancellationTokenSource _ending = new();
    private LeaseExpiry? _expiry;

    /// <inheritdoc cref="MemberLog.ReadDisk"/>
    public Func<(long Free, long Total)>? ReadDisk { get; init; }

    /// <summary>Whether history is compacted after the replay, without waiting for the policy's interval.</summary>
    public bool CompactsAtStart { get; init; }

    public void Begin()
    {
        if (member.Cluster is MemoryCluster)
        {
            _expiry = new LeaseExpiry(member.Lessor, retentionTime);
        }
        else
        {
            Keep("member.scrub", new Scrubber(member, time).RunAsync);
        }

        if (ReadDisk is { } readDisk)
        {
            Keep("member.space", ending => member.Space.RunAsync(readDisk, time, ending));
        }

        if (compactor is not null)
        {
            Keep("member.compact", compactor.RunAsync);
            if (CompactsAtStart)
            {
                Keep("member.retain", compactor.CatchUpAsync);
            }
        }

        if (corruption is not null)
        {
            Keep("member.compare", corruption.RunAsync);
        }
    }

    public void Dispose()
    {
        _expiry?.Dispose();
        _ending.Cancel();
    }

    private void Keep(string name, Func<CancellationToken, Task> run) =>
        supervisor.Keep(name, () => run(_ending.Token), Pause, time, _ending.Token);
}
