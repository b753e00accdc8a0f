using Vigil.Core;
using Vigil.Replica;

namespace Vigil.Embedded;

/// <summary>Applies retention and frees space when a store opens, grows, compacts, fills and closes.</summary>
/// <remarks>A program may end before any timer fires, or fill its memory between two timers. Thread-safe.</remarks>
internal sealed class StoreUpkeep : IDisposable
{
    /// <summary>The largest put that a probe tries. A store that rejects only larger ones isn't full.</summary>
    private const int MaxProbedBytes = 64 << 10;

    private const string Remedy = "Reads, deletes and compaction still work. Delete keys, and call CompactAsync to"
        + " discard history. To limit history, set RetainRevisions or RetainFor.";

    private readonly ReplicaAssembly _replica;
    private readonly BufferRelease _buffers;

    /// <summary>Null for a store in memory.</summary>
    private readonly DiskCapacity? _disk;
    private readonly Compactor? _compactor;
    private readonly bool _retainsRevisions;

    /// <summary>The bytes of history or of WAL from which it is worth freeing them.</summary>
    private readonly long _stepBytes;

    /// <summary>The bytes that retention has not seen. It runs while they amount to a step.</summary>
    private long _grownBytes;

    /// <summary>The size of the last write that was rejected; 0 if a probe has found space since.</summary>
    private volatile int _rejectedBytes;

    /// <summary>The attempt to make room that all waiting writes share; null if none is running.</summary>
    private Task? _makingRoom;

    public StoreUpkeep(ReplicaAssembly replica, VigilStoreOptions options, StoreEnvironment environment)
    {
        (_replica, _stepBytes) = (replica, environment.StepBytes);
        _buffers = new BufferRelease(replica.Member, replica.Node, environment.Time, SmallLogBytes);
        _disk = Member.Space.Disk is { } disk ? new DiskCapacity(Member.Store, disk) : null;
        _retainsRevisions = options.RetainRevisions is not null;
        _compactor = replica.Compactor ?? (options.RetainRevisions is { } revisions
            ? new Compactor(Member, new RevisionCompaction(revisions), options.TimeProvider)
            : null);
    }

    private LocalMember Member => _replica.Member;

    /// <summary>The size of a WAL that is cheaper to replay than to replace with a snapshot.</summary>
    private long SmallLogBytes => _stepBytes / 4;

    /// <summary>Catches up on the work that a killed process, or the time since the last run, has left.</summary>
    public async Task OpenAsync(CancellationToken cancellationToken)
    {
        await EndExpiredLeasesAsync(cancellationToken);
        await (_compactor?.EvaluateAsync(isStart: true, cancellationToken) ?? Task.CompletedTask);
        await ReclaimAsync(_stepBytes, cancellationToken);
        Member.Budget.Report();
    }

    /// <summary>Leaves little garbage on the disk, and little WAL to replay.</summary>
    public async Task CloseAsync()
    {
        await (_compactor?.EvaluateAsync(isStart: false, CancellationToken.None) ?? Task.CompletedTask);
        await ReclaimAsync(SmallLogBytes, CancellationToken.None);
    }

    /// <summary>Leaves the store's memory to the other stores of the process.</summary>
    public void Dispose()
    {
        _buffers.Dispose();
        Member.Budget.Close();
    }

    /// <summary>Frees compacted history. If the store has shrunk much, also frees its disk space at once.</summary>
    public async Task FreeCompactedAsync(long sizeBefore, CancellationToken cancellationToken)
    {
        await Member.ScrubAsync();
        if (sizeBefore - Member.Store.SizeBytes >= Math.Max(_stepBytes, sizeBefore / 8))
        {
            await ReclaimAsync(SmallLogBytes, cancellationToken);
        }
    }

    /// <summary>Reserves space until <see cref="Release"/>. Completes at once unless the store is full.</summary>
    /// <exception cref="StoreException">There is no space, even after garbage was freed.</exception>
    public ValueTask ReserveAsync(StoreCommand command, Growth growth, CancellationToken cancellationToken) =>
        TryReserve(command, growth, isWaiting: false) is null
            ? ValueTask.CompletedTask
            : RetryAsync(command, growth, cancellationToken);

    /// <summary>Checks that there is space for a put like the last one that was rejected.</summary>
    /// <inheritdoc cref="ReserveAsync"/>
    public async Task ProbeAsync(CancellationToken cancellationToken)
    {
        var growth = new Growth(Items: 1, KeyBytes: _rejectedBytes, ValueBytes: 0);
        await ReserveAsync(new WriteCommand(new PutOp("probe", "")), growth, cancellationToken);
        Release(growth);
        _rejectedBytes = 0;
    }

    /// <summary>Ends a reservation, and applies retention if enough has been written.</summary>
    public void Release(Growth growth)
    {
        Member.Budget.Release(growth);
        if (growth.Items == 0)
        {
            return;
        }

        _disk?.Release(growth);
        var grownBytes = _retainsRevisions ? Interlocked.Add(ref _grownBytes, growth.DiskBytes) : 0;
        if (grownBytes >= _stepBytes && grownBytes - growth.DiskBytes < _stepBytes)
        {
            Member.Supervisor.Run("store.retain", () => KeepUpAsync(grownBytes));
        }
    }

    /// <summary>Keeps the first read from finding the keys of leases that expired in a closed store.</summary>
    /// <remarks>The node may revoke the same leases meanwhile. The second revocation has no effect.</remarks>
    private async Task EndExpiredLeasesAsync(CancellationToken cancellationToken)
    {
        var lessor = Member.Lessor;
        var expired = Member.Store.ListLeases().Where(lease => lessor.LeftOf(lease.Id) <= TimeSpan.Zero);
        foreach (var leases in expired.Chunk(lessor.LeasesAtOnce))
        {
            await Task.WhenAll(leases.Select(lease => Member.Cluster.ProposeAsync(
                new RevokeLeaseCommand(lease.Id, lease.Grant), AuthInfo.Root, cancellationToken).AsTask()));
        }
    }

    private async Task KeepUpAsync(long grownBytes)
    {
        while (grownBytes >= _stepBytes)
        {
            await RetainRevisionsAsync();
            grownBytes = Interlocked.Add(ref _grownBytes, -grownBytes);
        }
    }

    private Task RetainRevisionsAsync() => _retainsRevisions && _compactor is not null
        ? _compactor.EvaluateAsync(isStart: false, CancellationToken.None)
        : Task.CompletedTask;

    /// <summary>Reserves memory and disk space, or returns the cause and the remedy.</summary>
    private string? TryReserve(StoreCommand command, Growth growth, bool isWaiting)
    {
        if (Member.Budget.TryReserve(command, growth, isWaiting) is { } memory)
        {
            return memory.IsFull && growth.Items > 0 ? $"{memory.Message} {Remedy}" : memory.Message;
        }

        if (growth.Items > 0 && _disk?.TryReserve(growth) is { } disk)
        {
            Member.Budget.Release(growth);
            return $"{disk} {Remedy}";
        }

        return null;
    }

    private async ValueTask RetryAsync(StoreCommand command, Growth growth, CancellationToken cancellationToken)
    {
        if (Member.Budget.TryBeginWait(growth) is { } tooMany)
        {
            throw new StoreException(StoreError.NoSpace, tooMany.Message);
        }

        try
        {
            await MakeRoomAsync(cancellationToken);
            if (TryReserve(command, growth, isWaiting: true) is null)
            {
                return;
            }

            // The shared attempt may have begun before the caller's compaction, so a second attempt follows it.
            await Compactor.OvertakeScansAsync(Member, cancellationToken);
            await MakeRoomAsync(cancellationToken);
            if (TryReserve(command, growth, isWaiting: true) is { } shortage)
            {
                _rejectedBytes = (int)Math.Min(MaxProbedBytes, growth.KeyBytes + growth.ValueBytes);
                throw new StoreException(StoreError.NoSpace, shortage);
            }
        }
        finally
        {
            Member.Budget.EndWait(growth);
        }
    }

    private async Task MakeRoomAsync(CancellationToken cancellationToken)
    {
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        if (Interlocked.CompareExchange(ref _makingRoom, ended.Task, null) is { } running)
        {
            await running.WaitAsync(cancellationToken);
            return;
        }

        try
        {
            await RetainRevisionsAsync();
            await ReclaimAsync(SmallLogBytes, cancellationToken);
            Member.Budget.Shared?.Remeasure();
        }
        finally
        {
            Volatile.Write(ref _makingRoom, null);
            ended.SetResult();
        }
    }

    private async Task ReclaimAsync(long toleratedLogBytes, CancellationToken cancellationToken)
    {
        await Member.ScrubAsync();
        if (_replica.Node is { } node)
        {
            await node.ReclaimAsync(toleratedLogBytes, cancellationToken);
        }
    }
}
