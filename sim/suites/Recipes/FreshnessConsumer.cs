using Google.Protobuf;
using Vigil.Api;
using Vigil.Client;
using Vigil.Client.Caching;
using Vigil.Client.Concurrency;
using Vigil.Seams;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>A user of the client library that depends on one key, which another client changes after a fault.</summary>
/// <param name="world">The world of the execution.</param>
/// <param name="kind">What it uses. Consumers of the same kind share their key, so their watches can be merged.</param>
/// <param name="session">Its own session.</param>
internal sealed class FreshnessConsumer(SimWorld world, ConsumerKind kind, Session session)
{
    private const string OldValue = "old";
    private const string NewValue = "new";

    private readonly string _name = kind.ToString();
    private readonly TaskCompletionSource<long> _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private RangeCache? _cache;
    private Exception? _failure;

    /// <summary>Whether it has received the change.</summary>
    public bool IsCurrent { get; private set; }

    /// <summary>The failure that the library reports to it; null if there is none.</summary>
    public Exception? Failure => _failure ?? _cache?.Failure;

    /// <summary>Whether it must receive the change even after the store was reset.</summary>
    public bool SurvivesReset => kind is ConsumerKind.Cache or ConsumerKind.ResyncingWatch
        or ConsumerKind.Observer or ConsumerKind.ObserverWithoutLeader;

    /// <summary>Whether the test has replaced the store.</summary>
    public bool WasStoreReset { get; set; }

    /// <summary>Whether the test has begun the changes. Consumers of one kind wait for the same change.</summary>
    public bool HaveChangesBegun { get; set; }

    /// <summary>Its cache; null if it has none.</summary>
    public RangeCache? Cache => _cache;

    /// <summary>To locks and elections, this key is the claim of an earlier owner.</summary>
    private string Key => kind is ConsumerKind.ReadLock or ConsumerKind.WriteLock
        ? $"{_name}/write/694d9fa880a84203"
        : $"{_name}/694d9fa880a84203";

    private bool WaitsForDelete => kind is >= ConsumerKind.Mutex and <= ConsumerKind.Barrier;

    /// <summary>Writes the state that the consumer finds when it starts.</summary>
    public Task PrepareAsync(VigilClient writer) => kind switch
    {
        ConsumerKind.Queue or ConsumerKind.ObserverWithoutLeader => Task.CompletedTask,
        ConsumerKind.Committer => CommitAsync("first", CancellationToken.None),
        _ => PutAsync(writer, OldValue),
    };

    /// <summary>Makes the change that the consumer waits for.</summary>
    public async Task ChangeAsync(VigilClient writer)
    {
        var header = WaitsForDelete
            ? (await writer.DeleteAsync(Key, CancellationToken.None)).Header
            : (await PutAsync(writer, NewValue)).Header;
        _changed.SetResult(header.Revision);
    }

    /// <summary>Runs until the consumer has received the change or a documented exception.</summary>
    public async Task RunAsync()
    {
        try
        {
            await ConsumeAsync(CancellationToken.None);
            IsCurrent = true;
        }
        catch (Exception failure) when (failure is SessionLostException or WatchCanceledException)
        {
            _failure = failure;
        }
    }

    /// <inheritdoc/>
    public override string ToString() => $"the {kind} consumer";

    private static bool IsNew(KeyValue? pair) => pair?.Value.ToStringUtf8() == NewValue;

    private static async Task ReleaseAsync<T>(Task<T> acquiring)
        where T : LockHandle => await (await acquiring).DisposeAsync();

    /// <summary>Writes an item of the queue, or the key with a lease, as a claim has.</summary>
    private async Task<PutResponse> PutAsync(VigilClient writer, string value)
    {
        if (kind == ConsumerKind.Queue)
        {
            return await writer.PutAsync($"{Key}-{session.LeaseId:x}", value, CancellationToken.None);
        }

        var lease = await writer.GrantLeaseAsync(TimeSpan.FromHours(1), CancellationToken.None);
        var put = Keys.Put(ByteString.CopyFromUtf8(Key), ByteString.CopyFromUtf8(value), lease.ID);
        return await writer.PutAsync(put.RequestPut, CancellationToken.None);
    }

    private Task ConsumeAsync(CancellationToken token) => kind switch
    {
        ConsumerKind.Cache => ReadCacheAsync(token),
        ConsumerKind.Mutex => ReleaseAsync(new DistributedMutex(session, _name).LockAsync(token)),
        ConsumerKind.ReadLock => ReleaseAsync(new DistributedReaderWriterLock(session, _name).ReadLockAsync(token)),
        ConsumerKind.WriteLock => ReleaseAsync(new DistributedReaderWriterLock(session, _name).WriteLockAsync(token)),
        ConsumerKind.Semaphore => ReleaseAsync(new DistributedSemaphore(session, _name, places: 1).AcquireAsync(token)),
        ConsumerKind.Candidate => ReleaseAsync(new LeaderElection(session, _name).CampaignAsync("candidate", token)),
        ConsumerKind.Barrier => PassBarrierAsync(token),
        ConsumerKind.Queue =>
            new DistributedQueue(session, _name).ProcessNextAsync(static (_, _) => Task.CompletedTask, token),
        ConsumerKind.Observer or ConsumerKind.ObserverWithoutLeader => ObserveAsync(token),
        ConsumerKind.Holder => HoldAsync(token),
        ConsumerKind.Committer => CommitAcrossFaultAsync(token),
        ConsumerKind.Watch or ConsumerKind.ResyncingWatch => WatchAsync(GenerateWatchOptions(), token),
        ConsumerKind.SavedWatch => ResumeSavedWatchAsync(token),
        _ => throw Invariant.Unreachable("Unknown kind of consumer."),
    };

    private async Task ReadCacheAsync(CancellationToken token)
    {
        _cache = await RangeCache.OpenAsync(session.Client, KeySelector.Prefix(_name), token);
        var revision = await _changed.Task;
        var view = await _cache.WaitForAsync(revision, token);
        if (!IsNew(view.Find(Key)))
        {
            world.Fail(FreshnessTest.Fresh, $"WaitForAsync({revision}) returned a view without that revision's write");
        }
    }

    private async Task PassBarrierAsync(CancellationToken token)
    {
        await new DistributedBarrier(session, Key).WaitAsync(token);
        if (!HaveChangesBegun)
        {
            world.Fail(FreshnessTest.Fresh, "a waiter passed a barrier that nobody opened");
        }
    }

    private async Task ObserveAsync(CancellationToken token)
    {
        await foreach (var leader in new LeaderElection(session, _name).ObserveAsync(token))
        {
            if (IsNew(leader))
            {
                return;
            }
        }
    }

    /// <summary>The lock is newer than any backup, so the holder must learn that a reset has removed it.</summary>
    private async Task HoldAsync(CancellationToken token)
    {
        var held = await new DistributedMutex(session, $"{_name}-{session.LeaseId}").LockAsync(token);
        await WaitAsync(held.Lost);
        await WaitAsync(session.Lost);

        static async Task WaitAsync(CancellationToken loss)
        {
            var lost = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            await using var registration = loss.Register(lost.SetResult);
            await lost.Task;
        }
    }

    private async Task CommitAcrossFaultAsync(CancellationToken token)
    {
        await CommitAsync(OldValue, token);
        await _changed.Task;
        await CommitAsync(NewValue, token);
    }

    private async Task CommitAsync(string value, CancellationToken token)
    {
        var key = $"{_name}/{session.LeaseId}";
        var put = Keys.Put(ByteString.CopyFromUtf8(key), ByteString.CopyFromUtf8(value), lease: 0);
        await session.CommitAsync(new TxnRequest { Success = { put } }, token);
        var wasReset = WasStoreReset;
        var stored = await session.Client.GetAsync(key, token);

        // Errors can delay the read until a reset has removed the write.
        if (wasReset == WasStoreReset && stored.Kvs.SingleOrDefault()?.Value.ToStringUtf8() != value)
        {
            world.Fail(FreshnessTest.Fresh, "a commit succeeded, but the store does not have its write");
        }
    }

    private ClientWatchOptions GenerateWatchOptions() => ClientWatchOptions.For(Key) with
    {
        Resync = kind == ConsumerKind.ResyncingWatch,
        SnapshotFirst = world.Choose("snapshot first", 2) == 1,
        StartRevision = world.Choose("start revision", 2),
    };

    private async Task WatchAsync(ClientWatchOptions options, CancellationToken token)
    {
        var isSlow = world.Choose("slow consumer", 2) == 1;
        await foreach (var response in session.Client.WatchAsync(options, token))
        {
            var pairs = response.Snapshot?.Kvs ?? response.Events.Select(static change => change.Kv);
            if (pairs.Any(IsNew))
            {
                return;
            }

            if (isSlow)
            {
                await _changed.Task;
                await world.Delay(TimeSpan.FromSeconds(5));
            }
        }
    }

    private async Task ResumeSavedWatchAsync(CancellationToken token)
    {
        var positions = new MemoryCursorStore();
        var current = await session.Client.GetAsync(Key, token);
        await positions.SaveAsync(_name, new WatchPosition(current.Header.Revision + 1), token);
        await _changed.Task;
        await WatchAsync(ClientWatchOptions.For(Key) with { CursorStore = positions, CursorName = _name }, token);
    }
}
