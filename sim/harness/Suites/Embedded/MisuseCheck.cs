using Vigil.Core;
using Vigil.Embedded;
using Vigil.Server;
using Vigil.Sim.Harness.Checks.Oracle;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Harness.Suites.Embedded;

/// <summary>Checks that mistakes of application code are rejected at once, and change nothing.</summary>
/// <param name="world">Receives the violations.</param>
/// <param name="store">The embedded store.</param>
/// <param name="member">The member behind it, whose store and cluster a host would inject.</param>
internal sealed class MisuseCheck(SimWorld world, VigilStore store, LocalMember member)
{
    private static readonly PutOp Put = new("misuse", "");

    /// <summary>Makes every mistake once.</summary>
    public async Task RunAsync()
    {
        var revision = store.CurrentRevision;
        await ExpectAsync<ArgumentException>("an empty key", () => store.PutAsync("", ""));
        await ExpectAsync<ArgumentException>("a null operation", () => store.TxnAsync(new TxnOp([], new Op[1], [])));
        await ExpectAsync<ArgumentException>(
            "an empty range", () => store.WatchAsync(new KeyRange("b", "a")).FirstAsync().AsTask());
        await ExpectAsync<ArgumentException>("a logged read", () => ProposeAsync(new WriteCommand(new RangeOp("a"))));
        await ExpectAsync<ArgumentException>("lease 0", () => ProposeAsync(new GrantLeaseCommand(0, 5)));
        await ExpectAsync<StoreException>("an endless lease", () => store.GrantLeaseAsync(TimeSpan.MaxValue));
        await ExpectAsync<StoreException>("a missing lease", () => store.PutAsync(Put with { Lease = -1 }));
        await ExpectAsync<StoreException>("a duplicate key", () => store.TxnAsync(new TxnOp([], [Put, Put], [])));
        await ExpectAsync<StoreException>(
            "a lease to ignore", () => store.PutAsync(Put with { Lease = 1, IgnoreLease = true }));
        await ExpectAsync<StoreException>(
            "a value to ignore", () => store.PutAsync(Put with { Value = "1", IgnoreValue = true }));
        await ExpectAsync<StoreException>(
            "an unknown order", () => store.GetAsync(new RangeOp("a") { SortOrder = (SortOrder)(-1) }));
        await CheckCoreAsync(member.Store);
        if (store.CurrentRevision != revision)
        {
            world.Fail(Law.InvariantHeld.Name, "A rejected request has changed the store.");
        }
    }

    private async Task CheckCoreAsync(WatchableStore core)
    {
        if (member.Cluster is not MemoryCluster)
        {
            await ExpectAsync<InvalidOperationException>("a put without the WAL", () => Task.FromResult(core.Put(Put)));
        }

        using var stream = core.OpenStream();
        using var cancellation = new CancellationTokenSource();
        await using var responses = stream.ReadAllAsync(cancellation.Token).GetAsyncEnumerator();
        var first = responses.MoveNextAsync();
        await ExpectAsync<InvalidOperationException>("a second reader", () => stream.WaitToReadAsync(default).AsTask());
        stream.RequestProgress();
        stream.RequestProgress();
        await first;
        cancellation.Cancel();
        await ExpectAsync<OperationCanceledException>("a canceled reader", () => responses.MoveNextAsync().AsTask());
    }

    private async Task ProposeAsync(StoreCommand command) => await member.Cluster.ProposeAsync(command, default);

    private async Task ExpectAsync<TException>(string mistake, Func<Task> call)
        where TException : Exception
    {
        try
        {
            await call();
        }
        catch (TException)
        {
            return;
        }

        world.Fail(Law.InvariantHeld.Name, $"Expected {typeof(TException).Name} for {mistake}.");
    }
}
