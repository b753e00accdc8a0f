using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Vigil.Core;
using Vigil.Embedded;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>
/// Compares the convenience methods of an embedded store with a dictionary, and checks that leases and automatic
/// compaction run by themselves.
/// </summary>
internal sealed class EmbeddedApiTest(SimWorld world, WorkloadRandom random, Embedding embedding)
{
    private const int RetainedRevisions = 2;

    private static readonly string[] Keys = ["a", "grün", "line\nbreak"];
    private static readonly string[] Texts = ["", "grün 🌿", "{\r\n\t\"a\": 1\n}", "\\x0a\0"];
    private static readonly TimeSpan RetainedTime = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly SortedDictionary<string, (string Text, long Revision)> _model = new(StringComparer.Ordinal);

    /// <summary>Runs one execution.</summary>
    public async Task RunAsync()
    {
        VigilStoreOptions[] retentions =
            [new(), new() { RetainFor = RetainedTime }, new() { RetainRevisions = RetainedRevisions }];
        var app = new EmbeddedApp(
            world.Scheduler,
            new WorldOptions { Embedding = embedding, CheckpointsAllLeases = random.Chance("checkpoints", 50) },
            (law, message) => world.Fail(law.Name, message))
        {
            Options = random.OneOf("retention", retentions),
        };
        for (var lives = app.IsDurable ? 2 : 1; lives > 0; lives--)
        {
            var running = Task.CompletedTask;
            await app.StartAsync(store => running = app.Process.Spawn("main", () => UseAsync(store, app)));
            await running;
            await world.Delay(Second);
            app.CheckStopped();
            app.Crash();
        }
    }

    private async Task UseAsync(VigilStore store, EmbeddedApp app)
    {
        if (random.Chance("telemetry", 50))
        {
            store.EnableTelemetry(NullLoggerFactory.Instance);
        }

        Func<VigilStore, string, string, Task>[] actions =
            [PutAsync, PutAsync, SwapAsync, DeleteAsync, LeaseAsync, HoldAsync];
        foreach (var _ in world.Repeat("call", 1 + random.Below("calls", 8)))
        {
            await random.OneOf("call", actions)(store, random.OneOf("key", Keys), random.OneOf("text", Texts));
            await CheckContentsAsync(store);
        }

        await new MisuseCheck(world, store, app).RunAsync();
        await CheckRetentionAsync(store, app.Options);
        await CheckDisposalAsync(store);
    }

    private async Task PutAsync(VigilStore store, string key, string text)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        var put = random.Chance("bytes", 50) ? PutBytesAsync(store, key, bytes) : store.PutAsync(key, text);

        // The caller may reuse its buffer at once.
        Array.Clear(bytes);
        _model[key] = (text, (await put).Revision);
    }

    /// <summary>Takes turns with the overloads and conversions for binary data.</summary>
    private Task<PutResult> PutBytesAsync(VigilStore store, string key, byte[] value)
    {
        var keyBytes = Encoding.UTF8.GetBytes(key);
        ReadOnlyMemory<byte> valueMemory = value;
        return (store.CurrentRevision % 6) switch
        {
            0 => store.PutAsync(keyBytes, value),
            1 => store.PutAsync(key, valueMemory),
            2 => store.PutAsync((ReadOnlyMemory<byte>)keyBytes, valueMemory),
            3 => store.PutAsync(new PutOp(keyBytes.AsMemory(), valueMemory)),
            4 => store.PutAsync(new PutOp((ReadOnlySpan<byte>)keyBytes, new Bytes(value))),
            _ => store.PutAsync(key, new Bytes(value, 0, value.Length)),
        };
    }

    private async Task DeleteAsync(VigilStore store, string key, string _) =>
        Expect(Law.Compatible, "deleted keys", _model.Remove(key) ? 1 : 0, (await store.DeleteAsync(key)).Deleted);

    private async Task SwapAsync(VigilStore store, string key, string text)
    {
        var current = _model.GetValueOrDefault(key);
        var expected = random.OneOf<(string? Text, long Revision)>("expected", [current, (null, 0), ("other", 1)]);
        var isSwapped = random.Chance("by value", 50)
            ? await store.CompareAndSwapAsync(key, expected.Text, text)
            : await store.CompareAndSwapAsync(key, expected.Revision, text);
        Expect(Law.Compatible, "the result of a compare-and-swap", expected == current, isSwapped);
        if (isSwapped)
        {
            _model[key] = (text, store.CurrentRevision);
        }
    }

    /// <summary>Puts a key with a lease, renews the lease for a while, and revokes it or lets it expire.</summary>
    private async Task LeaseAsync(VigilStore store, string key, string text)
    {
        var timeToLive = (2 + random.Below("seconds", 3)) * Second;
        var lease = await store.GrantLeaseAsync(timeToLive - (Second / 2));
        await store.PutAsync(new PutOp(key, "first") { Lease = lease.Id });
        await store.CompareAndSwapAsync(key, "first", text);
        await foreach (var renewed in store.KeepLeaseAliveAsync(lease.Id).Take(random.Below("renewals", 6)))
        {
            Expect(Law.LeaseKept, "the renewed time to live", timeToLive, renewed);
        }

        await world.Delay(timeToLive - (Second / 10));
        Expect(Law.LeaseKept, "the key of a lease", key, $"{(await store.GetLeaseAsync(lease.Id))?.Keys[0]}");
        Expect(Law.LeaseKept, "whether the lease is listed", true, (await store.ListLeasesAsync()).Contains(lease.Id));
        await (random.Chance("revokes", 50) ? store.RevokeLeaseAsync(lease.Id) : world.Delay(Second));
        Expect(Law.LeaseEnds, "a late renewal", TimeSpan.Zero, await store.KeepLeaseAliveAsync(lease.Id).SingleAsync());
        _model.Remove(key);
    }

    /// <summary>Holds a lease for several times its time to live, and then disposes it or loses it.</summary>
    private async Task HoldAsync(VigilStore store, string key, string text)
    {
        await using var lease = await store.HoldLeaseAsync((2 + random.Below("seconds", 3)) * Second);
        await store.PutAsync(new PutOp(key, text) { Lease = lease.Id });
        await world.Delay(random.Below("holds", 10) * Second);
        Expect(Law.LeaseKept, "a held lease", (false, text), (lease.IsLost, await store.GetStringAsync(key)));
        var isRevoked = random.Chance("revokes", 50);
        await (isRevoked ? store.RevokeLeaseAsync(lease.Id) : lease.DisposeAsync().AsTask());
        await world.Delay(lease.TimeToLive / 2);
        var signs = (lease.IsLost, lease.Lost.IsCancellationRequested, lease.LossCause is not null);
        Expect(Law.LeaseEnds, "the signs of a lease's end", (true, true, isRevoked), signs);
        _model.Remove(key);
    }

    private async Task CheckContentsAsync(VigilStore store)
    {
        foreach (var key in Keys)
        {
            var expected = _model.GetValueOrDefault(key).Text;
            var pair = (await store.GetAsync(key)).Kvs.SingleOrDefault();
            Expect(Law.Compatible, "GetStringAsync", expected, await store.GetStringAsync(key));
            Expect(Law.Compatible, "Value.ToString()", expected, pair?.Value.ToString());
            var logged = $"{pair} {new PutOp(key, key)} {new Compare(key, CompareTarget.Value, 0) { Value = key }}";
            Expect(Law.Compatible, "control characters in a log", false, logged.Any(char.IsControl));
        }
    }

    private async Task CheckRetentionAsync(VigilStore store, VigilStoreOptions options)
    {
        var (wait, expected) = options switch
        {
            { RetainFor: not null } => (2 * RetainedTime, store.CurrentRevision),
            { RetainRevisions: not null } => (300 * Second, Math.Max(0, store.CurrentRevision - RetainedRevisions)),
            _ => (TimeSpan.Zero, 0),
        };
        await world.Delay(wait + Second);
        Expect(Law.HistoryKept, "the compacted revision", expected, store.CompactRevision);
    }

    private async Task CheckDisposalAsync(VigilStore store)
    {
        var lease = await store.GrantLeaseAsync(TimeSpan.FromHours(1));
        await using var held = await store.HoldLeaseAsync(TimeSpan.FromHours(1));
        List<Task> waits =
        [
            store.WatchAsync(KeyRange.All).CountAsync().AsTask(),
            store.KeepLeaseAliveAsync(lease.Id).CountAsync().AsTask(),
        ];
        await world.Delay(Second);
        await Task.WhenAll([store.DisposeAsync().AsTask(), store.DisposeAsync().AsTask()]);
        waits.AddRange(store.PutAsync("a", "late"), store.WatchAsync("a").CountAsync().AsTask());
        await world.Delay(Second);
        Expect(Law.InTime, "the loss of a lease", true, held.LossCause?.InnerException is ObjectDisposedException);
        foreach (var wait in waits)
        {
            var thrown = wait.Exception?.InnerException?.GetType();
            Expect(Law.InTime, "the exception after disposal", typeof(ObjectDisposedException), thrown);
        }
    }

    private void Expect<T>(Law law, string subject, T expected, T actual)
    {
        if (!EqualityComparer<T>.Default.Equals(expected, actual))
        {
            world.Fail(law.Name, Bytes.Utf8($"Expected '{expected}' for {subject}, got '{actual}'.").ToEscapedString());
        }
    }
}
