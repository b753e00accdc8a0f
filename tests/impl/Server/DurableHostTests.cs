using Vigil.Core;
using Vigil.Server;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>The store and the cluster that a host with a data directory injects into application code.</summary>
public sealed class DurableHostTests : IDisposable
{
    private static readonly PutOp Put = new("a", "1");

    private readonly TemporaryFolder _folder = new();

    [Fact]
    public async Task A_started_host_has_all_acknowledged_writes()
    {
        for (var revision = 1; revision <= 4; revision++)
        {
            await UseHostAsync(async (store, cluster) =>
            {
                Assert.Equal(revision, store.CurrentRevision);
                await cluster.ProposeAsync(new WriteCommand(Put), default);
            });
        }
    }

    [Fact]
    public Task Writes_that_would_bypass_the_WAL_are_rejected() => UseHostAsync((store, _) =>
    {
        Func<object>[] writes =
        [
            () => store.Put(Put), () => store.DeleteRange(new DeleteRangeOp("a")), () => store.Compact(1),
            () => store.Txn(new TxnOp([], [], [new TxnOp([], [Put], [])])), () => store.Apply(new WriteCommand(Put)),
            () => store.GrantLease(1, 5), () => store.RevokeLease(1),
            () => new AutoCompactor(store, new RevisionCompaction(1), TimeProvider.System),
        ];
        Assert.All(writes, write => Assert.Matches("WAL", Assert.Throws<InvalidOperationException>(write).Message));
        Assert.Equal(1, store.Txn(new TxnOp([], [new RangeOp("a")], [])).Value.Revision);
        return Task.CompletedTask;
    });

    [Fact]
    public Task Commands_that_no_store_can_apply_are_rejected_at_once() => UseHostAsync(async (_, cluster) =>
    {
        var deep = Enumerable.Range(0, 201).Aggregate<int, Op>(Put, (inner, _) => new TxnOp([], [inner], []));
        StoreCommand[] commands =
            [null!, new WriteCommand(new RangeOp("a")), new GrantLeaseCommand(0, 5), new WriteCommand(deep)];
        foreach (var command in commands)
        {
            await Assert.ThrowsAnyAsync<ArgumentException>(() => cluster.ProposeAsync(command, default).AsTask());
        }
    });

    [Fact]
    public async Task Disposing_the_host_ends_its_readers()
    {
        var waiting = Task.FromResult(true);
        await UseHostAsync((store, _) =>
        {
            waiting = store.OpenStream().WaitToReadAsync(default).AsTask();
            return Task.CompletedTask;
        });
        Assert.True(waiting.IsCompleted);
        Assert.False(await waiting);
    }

    public void Dispose() => _folder.Dispose();

    private Task UseHostAsync(Func<WatchableStore, ICluster, Task> use) => DurableHost.UseAsync(_folder.Path, use);
}
