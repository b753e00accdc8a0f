using Vigil.Embedded;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>An application whose embedded store is replaced. Its consumers end with each of its processes.</summary>
internal sealed class EmbeddedHistories(SimWorld world, WorkloadRandom random) : IHistoryHost
{
    private readonly EmbeddedApp _app = new(
        world.Scheduler,
        new WorldOptions { Embedding = Embedding.Durable, IsSmall = random.Chance("small", 50) },
        (law, message) => world.Fail($"{law}", message));

    public IReadOnlyList<FollowerKind> Kinds { get; } = [FollowerKind.StoreWatch, FollowerKind.BareRevision];

    public SimProcess Process => _app.Process;

    private VigilStore Store => _app.Store ?? throw new InvalidOperationException("The store is not open.");

    public Task StartAsync(TimeSpan clockLead)
    {
        _app.ClockLag = -clockLead;
        return _app.StartAsync(static _ => { });
    }

    public Task CallAsync(Func<VigilStore, Task> call) => Process.Spawn("call", () => call(Store));

    public Task FollowAsync(HistoryConsumer consumer, CancellationToken stop) =>
        consumer.FollowStoreAsync(Store, Process.Clock, stop);

    public bool HasClosed(Exception failure) => _app.Explains(failure);

    public void Disconnect(bool isDisconnected)
    {
        // The consumers use no network.
    }

    public async Task<Func<long, Task>> BackUpAsync()
    {
        var backup = new DiskImage(EmbeddedApp.Name);
        await Process.Spawn("backup", () => _app.BackUpAsync(backup));
        return _ => ReopenAsync(backup.Copy());
    }

    public Func<Task> Copy()
    {
        var copy = _app.Disk.Copy();
        return () => ReopenAsync(copy.Copy());
    }

    public Task DeleteAsync() => ReopenAsync(new DiskImage(EmbeddedApp.Name));

    public Task RestartAsync() => ReopenAsync(_app.Disk);

    private async Task ReopenAsync(DiskImage disk)
    {
        if (random.Chance("disposes", 50))
        {
            await _app.StopAsync();
            await world.Delay(TimeSpan.FromSeconds(1));
        }

        world.Log(EmbeddedApp.Name, $"{TraceLine.Fault}{(_app.IsStopping ? "stops" : "loses power")}, and restarts");
        _app.Crash();
        _app.Disk = disk;
        await _app.StartAsync(static _ => { });
    }
}
