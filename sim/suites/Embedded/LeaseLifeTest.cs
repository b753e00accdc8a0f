using Vigil.Core;
using Vigil.Embedded;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>A lease of a durable store ends at its deadline, across kills, closed time, backups and readers.</summary>
/// <remarks>
/// While the wall clock is behind, closed time and a part of each killed run can't be measured. Leases may then last
/// longer by that much.
/// </remarks>
internal sealed class LeaseLifeTest(SimWorld world)
{
    /// <summary>The time in which a running store notices that a lease is due, or that its clock has jumped.</summary>
    private static readonly TimeSpan Lag = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly WorkloadRandom _random = new(world.Scheduler.Choices);
    private readonly SortedDictionary<long, Deadline> _leases = [];

    private DateTimeOffset Now => world.Clock.GetUtcNow();

    /// <summary>Runs one execution.</summary>
    public async Task RunAsync()
    {
        var options = new WorldOptions
        {
            Embedding = Embedding.Durable,

            // Leases end at a tick, and the simulator's usual tick is longer than the lag that is allowed.
            HasShortTicks = true,
            SnapshotAfterBytes = _random.OneOf("snapshot bytes", [1 << 20, 1, 300]),
        };
        var app = new EmbeddedApp(world.Scheduler, options, (law, message) => world.Fail(law.Name, message));
        var measuredUntil = Now;
        foreach (var _ in world.Repeat("run", 2 + _random.Below("runs", 5)))
        {
            app.ClockLag = TimeSpan.FromDays(_random.Chance("slow clock", 25) ? 365 : 0);
            Reopen(app, unmeasured: Now - measuredUntil);
            await InspectClosedAsync(app);
            var begin = Now;
            await app.StartAsync(static _ => { });
            await app.Process.Spawn("main", () => UseAsync(app));
            measuredUntil = begin + ((Now - begin) / 2) - Second - Lag;
            await (_random.Chance("disposes", 30) ? app.StopAsync() : Task.CompletedTask);
            await KillAsync(app, steps: 20);
            await world.Delay(Second * _random.OneOf("closed", [0, 1, 7, 3000]));
        }
    }

    private static bool IsSlow(EmbeddedApp app) => app.Process.Clock.Offset < TimeSpan.Zero;

    private void Reopen(EmbeddedApp app, TimeSpan unmeasured)
    {
        foreach (var (id, lease) in _leases.ToList())
        {
            // A clock that was corrected between two runs can't be told from the passage of time.
            _leases[id] = app.ClockLag > TimeSpan.Zero
                ? lease with { Latest = lease.Latest + unmeasured }
                : lease with { Earliest = lease.IsBySlowClock ? default : lease.Earliest };
        }
    }

    private async Task InspectClosedAsync(EmbeddedApp app)
    {
        if (app.Store is not null && _random.Chance("read-only", 30))
        {
            await CheckCopyAsync(app.Disk, app.ClockLag, isReadOnly: true);
        }

        if (_random.Chance("killed while opening", 25))
        {
            _ = app.StartAsync(static _ => { });
            await KillAsync(app, steps: 120);
        }
    }

    private async Task UseAsync(EmbeddedApp app)
    {
        var store = app.Store ?? throw new InvalidOperationException("The store did not open.", app.OpenFailure);
        await CheckAsync(store, isReadOnly: false);
        Func<EmbeddedApp, VigilStore, Task>[] steps = [GrantAsync, GrantAsync, RenewAsync, WaitAsync, BackUpAsync];
        foreach (var _ in world.Repeat("step", _random.Below("steps", 6)))
        {
            await _random.OneOf("step", steps)(app, store);
            await CheckAsync(store, isReadOnly: false);
        }
    }

    private async Task GrantAsync(EmbeddedApp app, VigilStore store)
    {
        var timeToLive = Second * _random.OneOf("seconds", [15, 2, 5, 3600]);
        var id = (await store.GrantLeaseAsync(timeToLive)).Id;
        Renewed(app, id, timeToLive);
        await store.PutAsync(new PutOp($"{id}", "") { Lease = id });
    }

    /// <summary>Renews leases concurrently, and each of them twice.</summary>
    private Task RenewAsync(EmbeddedApp app, VigilStore store) => Task.WhenAll(
        _leases.Keys.Concat(_leases.Keys).Where(_ => _random.Chance("renews", 60)).ToList().Select(async id =>
        {
            if (await store.KeepLeaseAliveOnceAsync(id) is { Ticks: > 0 } timeToLive)
            {
                Renewed(app, id, timeToLive);
            }
        }));

    private async Task WaitAsync(EmbeddedApp app, VigilStore store)
    {
        var corrects = IsSlow(app) && _random.Chance("clock is corrected", 30);
        if (corrects)
        {
            world.Log(EmbeddedApp.Name, "gets the right time");
            app.Process.Clock.Jump(app.ClockLag);
            _leases.ToList().ForEach(lease => _leases[lease.Key] = lease.Value with { IsBySlowClock = false });
        }

        await world.Delay(Second * _random.OneOf("open", [1.5, 0.5, 8]));
    }

    private async Task BackUpAsync(EmbeddedApp app, VigilStore store)
    {
        var target = new DiskImage("backup");
        await app.BackUpAsync(target);
        target.Crash(world.Scheduler.Choices);
        await world.Delay(IsSlow(app) ? TimeSpan.Zero : Second * _random.Below("age of the backup", 3));
        await CheckCopyAsync(target, -app.Process.Clock.Offset, _random.Chance("read-only", 50));
    }

    private void Renewed(EmbeddedApp app, long id, TimeSpan timeToLive)
    {
        world.Log(EmbeddedApp.Name, $"has lease {id:x} for {timeToLive.TotalSeconds} s");
        _leases[id] = new Deadline(Now + timeToLive, Now + timeToLive, IsSlow(app));
    }

    private Task CheckCopyAsync(DiskImage image, TimeSpan clockLag, bool isReadOnly)
    {
        var reader = world.Scheduler.NewProcess("reader");
        reader.Clock.Jump(-clockLag);
        return reader.Spawn("read", async () =>
        {
            var (disk, environment) = (new SimDisk(reader, image), new StoreEnvironment(reader.Clock, reader, reader));
            var options = new VigilStoreOptions { ReadOnly = isReadOnly, TimeProvider = reader.Clock };
            await using var store = new VigilStore(await (isReadOnly
                ? StoreEngine.OpenReadOnlyAsync(new ReadOnlyLog(disk, held: null), options, environment, default)
                : StoreEngine.OpenAsync(disk, options, environment, default)));
            world.Log("reader", $"opens {image.Name}");
            await CheckAsync(store, isReadOnly);
        });
    }

    private async Task CheckAsync(VigilStore store, bool isReadOnly)
    {
        foreach (var (id, deadline) in _leases)
        {
            var hasKey = await store.GetStringAsync($"{id}") is not null;
            var left = (await store.GetLeaseAsync(id))?.RemainingSeconds ?? -1;
            var (least, most) = ((deadline.Earliest - Now).TotalSeconds, (deadline.Latest + Lag - Now).TotalSeconds);
            if (least > 0 && (!hasKey || left < Math.Floor(least)))
            {
                world.Fail(Law.LeaseKept.Name, $"Lease {id:x} has {left} s left, instead of at least {least} s.");
            }

            if (left > Math.Max(most, -1) || (most < 0 && hasKey && !isReadOnly))
            {
                world.Fail(Law.LeaseEnds.Name, $"Lease {id:x} exists with {left} s left, instead of at most {most} s.");
            }
        }
    }

    private async Task KillAsync(EmbeddedApp app, int steps)
    {
        await ReaderPauses.YieldAsync(_random.Below("steps before the kill", steps));
        var losesPower = _random.Chance("power cut", 50);
        world.Log(EmbeddedApp.Name, losesPower ? "loses power" : "exits");
        (losesPower ? app.Crash : (Action)app.Process.Kill)();
    }

    /// <summary>The bounds of a lease's end by the true time, and whether a slow clock dated its renewal.</summary>
    private sealed record Deadline(DateTimeOffset Earliest, DateTimeOffset Latest, bool IsBySlowClock);
}
