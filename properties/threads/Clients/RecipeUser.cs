using System.Collections.Concurrent;
using System.Globalization;
using Vigil.Client;
using Vigil.Client.Caching;
using Vigil.Client.Concurrency;

namespace Vigil.Properties.Threads.Clients;

/// <summary>Uses the recipes of one session. Each method checks the guarantee of its recipe.</summary>
internal sealed class RecipeUser : IAsyncDisposable
{
    private readonly ConcurrentDictionary<object, int> _holders = new();
    private readonly DistributedMutex _mutex;
    private readonly DistributedSemaphore _semaphore;
    private readonly DistributedReaderWriterLock _readerWriter;
    private readonly LeaderElection _election;
    private readonly DistributedQueue _queue;
    private readonly Stm _stm;
    private readonly RangeCache _cache;

    public RecipeUser()
    {
        Session = Session.OpenAsync(Member.Client, default).Result;
        _cache = RangeCache.OpenAsync(Member.Client, KeySelector.Exactly("a"), default).Result;
        _mutex = new DistributedMutex(Session, "mutex");
        _semaphore = new DistributedSemaphore(Session, "semaphore", places: 1);
        _readerWriter = new DistributedReaderWriterLock(Session, "reader-writer");
        _election = new LeaderElection(Session, "election");
        _stm = new Stm(Session);
        _queue = new DistributedQueue(Session, "queue");
        Barrier = new DistributedBarrier(Session, "barrier");
    }

    public ConnectedMember Member { get; } = new();

    public Session Session { get; }

    public DistributedBarrier Barrier { get; }

    public Task LockAsync() => HoldAsync(_mutex, _mutex.LockAsync(default));

    public Task AcquireAsync() => HoldAsync(_semaphore, _semaphore.AcquireAsync(default));

    public Task WriteLockAsync() => HoldAsync(_readerWriter, _readerWriter.WriteLockAsync(default));

    public Task CampaignAsync() => HoldAsync(_election, _election.CampaignAsync("candidate", default));

    public async Task ReadLockAsync()
    {
        await using var held = await _readerWriter.ReadLockAsync(default);
        Assert.Equal(0, _holders.GetValueOrDefault(_readerWriter));
    }

    public Task<int> IncrementAsync() => _stm.RunAsync(
        async transaction =>
        {
            var stored = await transaction.GetAsync("counter");
            var count = 1 + int.Parse(stored?.ToStringUtf8() ?? "0", CultureInfo.InvariantCulture);
            transaction.Put("counter", $"{count}");
            return count;
        },
        default);

    /// <summary>Ignores the revision, which depends on how often other transactions were retried.</summary>
    public async Task EnqueueAsync(int item) => await _queue.EnqueueAsync(new[] { (byte)item }, default);

    public async Task<List<byte>> DrainAsync()
    {
        await EnqueueAsync(0);
        List<byte> items = [];
        while (items is not [.., 0])
        {
            await _queue.ProcessNextAsync(Add, default);
        }

        return items[..^1];

        Task Add(QueueItem item, CancellationToken cancellationToken)
        {
            items.Add(item.Value.Span[0]);
            return Task.CompletedTask;
        }
    }

    public async Task ReadOwnWriteAsync(string key)
    {
        var revision = (await Member.Client.PutAsync(key, "x", default)).Header.Revision;
        var view = await _cache.WaitForAsync(revision, default);
        Assert.InRange(view.Revision, revision, _cache.Current.Revision);
        Assert.Null(_cache.Failure);
    }

    public async ValueTask DisposeAsync()
    {
        await _cache.DisposeAsync();
        await Session.DisposeAsync();
        Member.Dispose();
    }

    private async Task HoldAsync<T>(object recipe, Task<T> acquiring)
        where T : LockHandle
    {
        await using var held = await acquiring;
        Assert.Equal(1, _holders.AddOrUpdate(recipe, 1, static (_, count) => count + 1));
        await Task.Yield();
        Assert.False(held.IsLost);
        _holders[recipe] = 0;
    }
}
