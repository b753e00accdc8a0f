using Vigil.Core;
using Vigil.Embedded;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>Checks consumers across restores, forced clusters, replaced directories and crash loops.</summary>
/// <remarks>
/// The test makes one write at a time and none during a fault, so it knows the present history. Consumers run, stop,
/// reconnect and lag at any time.
/// </remarks>
internal sealed class HistoryTest(SimWorld world, WorkloadRandom random, IHistoryHost host, int compactionPercent)
{
    /// <summary>The property that a consumer has no gap and no event of a lost history.</summary>
    public const string PresentHistory = nameof(Model.WatchRule.PresentHistory);

    /// <summary>The property that only lost and compacted revisions are rejected.</summary>
    public const string Continues = nameof(Model.WatchRule.Continues);

    /// <summary>The coverage mark of a consumer that was told to start again.</summary>
    public const string StartedAgain = nameof(StartedAgain);

    /// <summary>The coverage mark of a consumer that had to continue in a replaced store.</summary>
    public const string Continued = nameof(Continued);

    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(90);

    /// <summary>The time after which the position of a quiet watch has reached the store's revision.</summary>
    private static readonly TimeSpan ProgressTime = TimeSpan.FromSeconds(25);

    private readonly List<HistoryConsumer> _consumers = [];
    private readonly List<Replacement> _replacements = [];
    private HistoryPoint _present = HistoryPoint.Empty;
    private long _compacted;
    private long _highest;
    private int _values;

    /// <summary>Whether two histories have the same revision numbers, which a bare revision can't reveal.</summary>
    private bool _reusesRevisions;

    /// <summary>The stores and the workloads, by the name of their scope.</summary>
    public static IReadOnlyDictionary<string, Func<SimWorld, Task>> Scopes { get; } =
        new Dictionary<string, Func<SimWorld, Task>>
        {
            ["Gaps"] = static world => RunAsync(world, compactionPercent: 10),
            ["Compactions"] = static world => RunAsync(world, compactionPercent: 70),
        };

    /// <summary>Runs one execution.</summary>
    public static Task RunAsync(SimWorld world) => RunAsync(world, compactionPercent: 35);

    private static Task RunAsync(SimWorld world, int compactionPercent)
    {
        var random = new WorkloadRandom(world.Scheduler.Choices);
        var members = random.OneOf("members", [1, 3, 0]);
        IHistoryHost host =
            members == 0 ? new EmbeddedHistories(world, random) : new ServerHistories(world, random, members);
        return new HistoryTest(world, random, host, compactionPercent).RunRoundsAsync();
    }

    private async Task RunRoundsAsync()
    {
        StateRow.Follow(world.Scheduler.StateLog, () => _consumers.SelectMany(static one => one.Rows));

        // The simulation begins in the year 2000.
        await host.StartAsync(TimeSpan.FromDays(365 * random.OneOf("years", [27, 56])));
        await WriteAsync(least: 1);
        foreach (var index in world.Repeat("consumer", 1 + random.Below("consumers", 3)))
        {
            _consumers.Add(new HistoryConsumer(world, $"consumer {index}", random.OneOf("kind", host.Kinds))
            {
                Resyncs = random.Chance("resyncs", 50),
                SavesJson = random.Chance("saves JSON", 50),
                SavesResponses = random.Chance("saves responses", 50),
                Pause = TimeSpan.FromMilliseconds(random.OneOf("pause", [0, 0, 300])),
            });
        }

        foreach (var consumer in _consumers.Where(static one => one.Kind != FollowerKind.BareRevision))
        {
            await (random.Chance("has watched fewer keys", 20) ? WatchFewerKeysAsync(consumer) : Task.CompletedTask);
        }

        StartConsumers(percent: 100);
        await CheckConsumersAsync(wasReplaced: false);
        foreach (var _ in world.Repeat("round", 1 + random.Below("rounds", 3)))
        {
            await WriteAsync();
            await PrepareReplacementAsync();
            foreach (var consumer in _consumers.Where(_ => random.Chance("stops", 30)))
            {
                await consumer.StopAsync();
            }

            await WriteAsync();
            await CompactAsync();
            await world.Delay(TimeSpan.FromSeconds(random.OneOf("idles", [1, 0, 15])));
            host.Disconnect(random.Chance("reconnects late", 60));
            var wasReplaced = await InjectAsync();
            StartConsumers(percent: 30);
            await WriteAsync();
            await WriteAsync();
            await CompactAsync();
            await host.CallAsync(CheckReadsAsync);
            await host.CallAsync(CheckKeyHistoryAsync);
            host.Disconnect(false);
            StartConsumers(percent: 80);
            await CheckConsumersAsync(wasReplaced);
        }

        StartConsumers(percent: 100);
        await CheckConsumersAsync(wasReplaced: false);
    }

    /// <summary>Leaves the consumer with the position of another range, from which it must not continue.</summary>
    private async Task WatchFewerKeysAsync(HistoryConsumer consumer)
    {
        consumer.Prefix = $"{HistoryPoint.Watched}a";
        consumer.Start(host);
        await world.Delay(TimeSpan.FromSeconds(2));
        await consumer.StopAsync();
        (consumer.Prefix, consumer.MayStartAgain) = (HistoryPoint.Watched, true);
    }

    private void StartConsumers(int percent)
    {
        foreach (var consumer in _consumers.Where(one => !one.IsRunning && random.Includes("starts", percent)))
        {
            consumer.Start(host);
            consumer.Reach = _present;
        }
    }

    private Task WriteAsync(int least = 0) => host.CallAsync(async store =>
    {
        foreach (var _ in world.Repeat("write", random.Between("writes", least, 4)))
        {
            var key = random.OneOf("key", [$"{HistoryPoint.Watched}a", $"{HistoryPoint.Watched}b", "other"]);
            var value = _present.Contents.ContainsKey(key) && random.Chance("deletes", 25) ? null : $"{++_values}";
            OpResult result = value is null ? await store.DeleteAsync(key) : await store.PutAsync(key, value);
            world.Check(result.Revision == _present.Revision + 1, $"A write gets revision {result.Revision}.");
            var change = new KeyChange(result.Revision, key, value);
            world.Note($"has written revision {change}");
            Advance(_present.After(change));
        }
    });

    private void Advance(HistoryPoint point)
    {
        (_present, _highest) = (point, Math.Max(_highest, point.Revision));
        _consumers.FindAll(static one => one.IsRunning).ForEach(one => one.Reach = point);
    }

    private async Task CompactAsync()
    {
        var points = _present.Points.TakeWhile(point => point.Revision > Math.Max(1, _compacted)).ToList();
        if (points.Count > 0 && random.Chance("compacts", compactionPercent))
        {
            // A skipped revision is a valid argument, as for a compactor that remembers a lost revision.
            SetCompacted(random.OneOf("compacted", points).Revision - random.Below("less", 2));
            await host.CallAsync(store => store.CompactAsync(_compacted));
            world.Note($"has compacted at revision {_compacted}");
        }
    }

    private void SetCompacted(long revision)
    {
        _compacted = Math.Max(revision, _compacted + 1);
        _consumers.ForEach(one => one.MayStartAgain |= _compacted > one.Floor + 1);
    }

    private async Task PrepareReplacementAsync()
    {
        // Every member must have applied the writes.
        await world.Delay(TimeSpan.FromSeconds(1));
        if (!random.Chance("backs up", 50))
        {
            _replacements.Add(new("copies back the directory", host.Copy(), _present, _compacted, Skips: false));
            return;
        }

        var restore = await host.BackUpAsync();
        _replacements.Add(new("restores the backup", () => restore(0), _present, _compacted, Skips: true));
        if (host is ServerHistories)
        {
            // The larger bump would put a store that has just skipped revisions ahead of its clock.
            var bump = _present.Revision < 1000 ? 1_000_000_000 : 1000;
            var bumped = _present.At(_present.Revision + bump);
            _replacements.Add(new("restores with a bump", () => restore(bump), bumped, bumped.Revision, Skips: true));
        }
    }

    /// <returns>Whether the store may have lost writes.</returns>
    private async Task<bool> InjectAsync()
    {
        if (host is ServerHistories { CanForce: true } cluster && random.Chance("forces", 40))
        {
            await ForceAsync(cluster);
            return true;
        }

        var fault = random.Below("fault", 8);
        if (fault < 6)
        {
            var replacement = fault < 5
                ? random.OneOf("replacement", _replacements)
                : new("deletes the directory", host.DeleteAsync, HistoryPoint.Empty, Compacted: 0, Skips: false);
            world.Note($"{TraceLine.Fault}the operator {replacement.Text} of revision {replacement.Point.Revision}");
            await ReplaceAsync(replacement, isDoubtful: false);
            return true;
        }

        foreach (var _ in world.Repeat("crash", 1 + random.Below("crashes", 4)))
        {
            await host.RestartAsync();
            StartConsumers(percent: 50);
            await WriteAsync();
        }

        return false;
    }

    /// <summary>Cuts a member off, lets the others continue, and then forces a cluster from that member.</summary>
    private async Task ForceAsync(ServerHistories cluster)
    {
        var (point, compacted) = (_present, _compacted);
        var uncommitted = new KeyChange(point.Revision + 1, $"{HistoryPoint.Watched}a", $"{++_values}");
        var hasUncommitted = await cluster.IsolateSurvivorAsync(uncommitted);
        await WriteAsync();
        await world.Delay(TimeSpan.FromSeconds(1));
        var isKilled = random.Chance("survivor is killed", 30);
        point = hasUncommitted ? point.After(uncommitted) : point;
        world.Note($"{TraceLine.Fault}the operator forces a cluster at revision {point.Revision}");

        // The lost members may have given the survivor's uncommitted revisions to other writes. A killed member doesn't
        // know whether its last entries were committed.
        var replacement = new Replacement("", () => cluster.ForceAsync(isKilled), point, compacted, Skips: true);
        await ReplaceAsync(replacement, isDoubtful: isKilled || hasUncommitted);
    }

    private async Task ReplaceAsync(Replacement replacement, bool isDoubtful)
    {
        var highest = _highest;
        _reusesRevisions |= !replacement.Skips;
        foreach (var consumer in _consumers)
        {
            consumer.MayStartAgain |= isDoubtful || replacement.Compacted > consumer.Floor + 1
                || consumer.PositionIn(replacement.Point).MayStartAgain;
            if (consumer.Kind == FollowerKind.BareRevision && _reusesRevisions)
            {
                await consumer.StopAsync();
                consumer.Forget();
                consumer.MayStartAgain = true;
            }
        }

        await replacement.ReplaceAsync();
        _compacted = replacement.Compacted;
        await host.CallAsync(async store =>
        {
            var revision = (await store.GetAsync("other")).Revision;
            world.Check(revision >= replacement.Point.Revision, $"The store continues at revision {revision}.");
            Advance(revision == replacement.Point.Revision ? replacement.Point : replacement.Point.At(revision));
            if (replacement.Skips)
            {
                CheckSkip(revision, highest);
                await CheckRejectedAsync(store, replacement.Point.Revision + 1);
            }
        });
    }

    private void CheckSkip(long revision, long highest)
    {
        try
        {
            Model.PositionChecker.CheckSkip(revision, highest);
        }
        catch (Model.WatchViolationException violation)
        {
            world.Fail($"{violation.Rule}", violation.Message);
        }
    }

    /// <summary>The history of a key has its retained changes, including those before a restore.</summary>
    private async Task CheckKeyHistoryAsync(VigilStore store)
    {
        const string Key = $"{HistoryPoint.Watched}a";
        var oldest = _present.Points.Last(point => point.Revision >= _compacted).Revision;
        var changes = _present.ChangesAfter(0).Where(static change => change.Key == Key).ToList();
        var expected = changes.Where(change => change.Revision <= oldest).TakeLast(1)
            .Where(static change => change.Value is not null)
            .Concat(changes.Where(change => change.Revision > oldest)).Select(static change => change.Revision);
        var read = await store.GetHistoryAsync(Key).Select(static change => change.Kv.ModRevision).ToListAsync();
        if (!read.SequenceEqual(expected))
        {
            world.Fail(PresentHistory, $"The history of {Key} has the revisions [{string.Join(", ", read)}].");
        }
    }

    /// <summary>Every retained revision of the present history can be read, including those of a backup.</summary>
    private async Task CheckReadsAsync(VigilStore store)
    {
        foreach (var point in _present.Points.Where(point => point.Revision >= _compacted))
        {
            // With a limit, the store counts the keys through the changes since that revision.
            var range = new RangeOp(KeyRange.Prefix(HistoryPoint.Watched)) { Revision = point.Revision, Limit = 1 };
            var read = await store.GetAsync(range);
            var first = read.Kvs.Select(static kv => KeyValuePair.Create($"{kv.Key}", $"{kv.Value}"));
            if (read.Count != point.Contents.Count || !first.SequenceEqual(point.Contents.Take(1)))
            {
                world.Fail(PresentHistory, $"A read at revision {point.Revision} has other keys than were written.");
            }
        }
    }

    private async Task CheckRejectedAsync(VigilStore store, long skipped)
    {
        try
        {
            await store.GetAsync(new RangeOp("other") { Revision = skipped });
            world.Fail(PresentHistory, $"A read at the skipped revision {skipped} succeeds.");
        }
        catch (StoreException e) when (e.Error == StoreError.Compacted)
        {
            // The documented result.
        }

        try
        {
            await store.WatchAsync(StoreWatchOptions.For("other") with { StartRevision = skipped + 1 }).FirstAsync();
            world.Fail(PresentHistory, $"A watch continues after the skipped revision {skipped}.");
        }
        catch (WatchCompactedException)
        {
            world.Check(store.CompactRevision <= _compacted, "A skip is reported as the compaction revision.");
        }
    }

    private async Task CheckConsumersAsync(bool wasReplaced)
    {
        var running = _consumers.FindAll(static one => one.IsRunning);
        var (restarts, second) = (running.Sum(static one => one.Restarts), TimeSpan.FromSeconds(1));

        // A consumer can have the right events before it has reconnected, so all get time to reconnect.
        await world.Delay(ProgressTime);
        for (var waited = ProgressTime; FindDifference() is { } difference; waited += second)
        {
            if (waited >= TimeLimit)
            {
                world.Fail(PresentHistory, $"After {waited.TotalSeconds} s, {difference}.");
                return;
            }

            await world.Delay(second);
        }

        await world.Delay(ProgressTime);
        if (running.Sum(static one => one.Restarts) > restarts)
        {
            world.Reach(StartedAgain);
        }

        foreach (var consumer in running)
        {
            if (wasReplaced && !consumer.MayStartAgain)
            {
                world.Reach(Continued);
            }

            consumer.Floor = consumer.Kind == FollowerKind.BareRevision ? consumer.Revision ?? 0 : _present.Revision;
            consumer.MayStartAgain = _compacted > consumer.Floor + 1;
        }

        string? FindDifference() =>
            running.Select(one => one.FindDifference(_present)).OfType<string>().FirstOrDefault();
    }

    /// <summary>A fault that replaces the store with an earlier state.</summary>
    private sealed record Replacement(
        string Text, Func<Task> ReplaceAsync, HistoryPoint Point, long Compacted, bool Skips);
}
