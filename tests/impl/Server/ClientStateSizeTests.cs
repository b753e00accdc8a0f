using System.Runtime.CompilerServices;
using Google.Protobuf;
using Microsoft.Extensions.Time.Testing;
using Vigil.Api.Peers;
using Vigil.Core;
using Vigil.Embedded;
using Vigil.Embedded.Hosting;
using Vigil.Replica;
using Vigil.Server.Hosting;
using Vigil.Server.Hosting.Transport;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>Compares the reported sizes of watches, users and tokens with the real heap.</summary>
/// <remarks>No other test runs at the same time, because the heap belongs to the whole process.</remarks>
[Collection(nameof(ClientStateSizeTests))]
[CollectionDefinition(nameof(ClientStateSizeTests), DisableParallelization = true)]
[Trait("Category", "Slow")]
public sealed class ClientStateSizeTests
{
    private const int Limit = 8 << 20;

    [Theory]
    [InlineData(8, false, 1)]
    [InlineData(8, true, 1)]
    [InlineData(1000, true, 1)]
    [InlineData(8, true, 60)]
    public void Watches_hold_what_they_report(int keyBytes, bool isPrefix, int events) => AssertHolds(() =>
    {
        var store = new WatchableStore(new StoreOptions { WatchersBytesMax = Limit });
        var stream = store.OpenStream();
        for (var i = 0; stream.Create(new WatchOptions { Range = RangeOf(i) }) is not null; i++)
        {
            Assert.True(stream.TryRead(out _));
        }

        for (var i = 0; i < events; i++)
        {
            store.Put(new PutOp("z", ""));
        }

        while (stream.TryRead(out _))
        {
        }

        Assert.InRange(store.MeasureWatches().WatcherBytes, Limit - 10_000, Limit + 10_000);
        return (store, store.MeasureWatches().WatcherBytes);

        KeyRange RangeOf(int number)
        {
            var key = $"{number}".PadLeft(keyBytes, '0');
            return events > 1 ? new(key, "zz") : isPrefix ? KeyRange.Prefix(key) : KeyRange.Exact(key);
        }
    });

    [Fact]
    public void Unread_responses_count_until_they_are_read() => AssertHolds(() =>
    {
        var store = new WatchableStore(new StoreOptions { WatchersBytesMax = Limit });
        var (stalled, reading) = (store.OpenStream(), store.OpenStream());
        while (!stalled.IsOverrun(maxUnread: int.MaxValue))
        {
            stalled.RequestProgress();
            reading.RequestProgress();
        }

        while (reading.TryRead(out _))
        {
        }

        Assert.False(stalled.IsOverrun(maxUnread: int.MaxValue));
        return (store, store.MeasureWatches().WatcherBytes);
    });

    [Fact]
    public async Task An_embedded_watch_that_does_not_fit_throws_NoSpace()
    {
        var environment = RealEnvironment.Instance with { Heap = new(new(Limit / 9L * 16)) };
        var engine = StoreEngine.CreateInMemory(new(), environment);
        await using var store = new VigilStore(engine);
        using var ending = new CancellationTokenSource();
        var watches = new List<Task<Event>>();
        var before = GC.GetTotalMemory(forceFullCollection: true);
        while (watches is not [.., { IsCompleted: true }])
        {
            watches.Add(store.WatchAsync(KeyRange.Prefix($"{watches.Count}/"), ending.Token).FirstAsync().AsTask());
        }

        Assert.InRange(GC.GetTotalMemory(forceFullCollection: true) - before, long.MinValue, Limit * 1.1);
        Assert.Equal(StoreError.NoSpace, (await Assert.ThrowsAsync<StoreException>(() => watches[^1])).Error);
        await store.PutAsync("0/k", "v");
        Assert.Equal("v", (await watches[0]).Kv.Value);
        await ending.CancelAsync();
        await Assert.ThrowsAnyAsync<Exception>(() => Task.WhenAll(watches));
        Assert.Equal(0, engine.Store.MeasureWatches().WatcherBytes);
    }

    [Theory]
    [InlineData("/etcdserverpb.Watch/Watch", "00000000050A030A016B")]
    [InlineData("/etcdserverpb.Lease/LeaseKeepAlive", "00000000020801")]
    public async Task An_idle_stream_holds_what_it_reserves(string method, string request)
    {
        const int Streams = 500;
        using var timeout = new CancellationTokenSource(Hang.Timeout);
        await using var host = await VigilHost.StartForTestAsync();
        using var raw = await RawHttp2.ConnectAsync(new Uri(host.Urls[0]), timeout.Token);
        await OpenAsync(0);
        var before = GC.GetTotalMemory(forceFullCollection: true);
        for (var number = 1; number <= Streams; number++)
        {
            await OpenAsync(number);
        }

        var held = (GC.GetTotalMemory(forceFullCollection: true) - before) / Streams;
        Assert.InRange(held, long.MinValue, MeteredCalls.IdleCallBytes);

        async Task OpenAsync(int number)
        {
            var id = (2 * number) + 1;
            await raw.SendAsync(
                [
                    .. RawHttp2.Frame(RawHttp2.Headers, RawHttp2.EndHeaders, id, RawHttp2.Block(method)),
                    .. RawHttp2.Frame(RawHttp2.Data, 0, id, Convert.FromHexString(request)),
                ],
                timeout.Token);
            while ((await raw.ReadAsync(timeout.Token)).Type != RawHttp2.Data)
            {
            }
        }
    }

    [Theory]
    [InlineData(8)]
    [InlineData(300)]
    public void Users_and_roles_hold_what_they_report(int nameLength) => AssertHolds(() =>
    {
        var state = AuthState.Initial;
        for (var i = 0; state.SizeBytes < Limit; i++)
        {
            var name = $"{i}".PadLeft(nameLength, '0');
            var key = ByteString.CopyFromUtf8(name);
            Apply(new() { UserAdd = new() { Name = name, HashedPassword = new string('h', 60) } });
            Apply(new() { RoleAdd = new() { Name = name } });
            Apply(new() { UserGrantRole = new() { User = name, Role = name } });
            Apply(new() { RoleGrantPermission = new() { Name = name, Perm = new() { Key = key } } });
            Apply(new() { UserChangePassword = new() { Name = name, HashedPassword = new string('h', 70) } });
            if (i % 10 == 0)
            {
                Apply(new() { UserRevokeRole = new() { Name = name, Role = name } });
                Apply(new() { RoleRevokePermission = new() { Role = name, Key = key } });
                Apply(new() { UserDelete = new() { Name = name } });
            }
        }

        Assert.Equal(AuthSnapshots.Read(AuthSnapshots.Write(state)).SizeBytes, state.SizeBytes);
        return (state, state.SizeBytes);

        // As in the WAL, each change has its own strings.
        void Apply(AuthChange change) =>
            Assert.Null(AuthChanges.Apply(ref state, AuthChange.Parser.ParseFrom(change.ToByteArray())));
    });

    [Fact]
    public void The_tokens_that_were_unused_for_longest_make_room() => AssertHolds(() =>
    {
        var tokens = new SimpleTokens(new FakeTimeProvider(), TimeSpan.FromMinutes(5), Limit);
        for (var i = 0; i < 100_000; i++)
        {
            tokens.Add($"{i:D24}", new AuthInfo($"user{i}", Revision: 1));
            Assert.NotNull(tokens.Find($"{0:D24}"));
        }

        Assert.Null(tokens.Find($"{1:D24}"));
        return (tokens, Limit);
    });

    /// <summary>Measures the memory that becomes free when an object is dropped.</summary>
    private static void AssertHolds(Func<(object State, long ReportedBytes)> create)
    {
        // The runtime can free other memory during one measurement, such as the pooled arrays of earlier tests.
        var median = Enumerable.Range(0, 3).Select(_ => MeasureRatio()).Order().ElementAt(1);
        Assert.InRange(median, 0.6, 1.1);

        double MeasureRatio()
        {
            var (withState, reported) = Measure(create);
            return (double)(withState - GC.GetTotalMemory(forceFullCollection: true)) / reported;
        }

        [MethodImpl(MethodImplOptions.NoInlining)]
        static (long HeapBytes, long ReportedBytes) Measure(Func<(object State, long ReportedBytes)> create)
        {
            var (state, reported) = create();
            var heapBytes = GC.GetTotalMemory(forceFullCollection: true);
            GC.KeepAlive(state);
            return (heapBytes, reported);
        }
    }
}
