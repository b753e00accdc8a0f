using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Seams.Hosting;
using Vigil.Server;
using Vigil.Server.Hosting;
using Vigil.Sim.Engine;
using Vigil.Sim.Engine.Network;
using Vigil.Tests.Support;
using Xunit;
using ClientWatchOptions = Vigil.Client.ClientWatchOptions;

namespace Vigil.Tests.Impl.Client;

/// <summary>Options out of their range are refused by name before anything is sent.</summary>
public sealed class OptionsTests
{
    private static readonly TimeSpan Long = TimeSpan.FromHours(2000);

    public static TheoryData<string, VigilClientOptions> OutOfBounds => new()
    {
        { "RequestTimeout", new() { RequestTimeout = TimeSpan.Zero } },
        { "RequestTimeout", new() { RequestTimeout = TimeSpan.FromSeconds(-1) } },
        { "AttemptsMax", new() { AttemptsMax = 0 } },
        { "BackoffMin", new() { BackoffMin = TimeSpan.Zero } },
        { "BackoffMax", new() { BackoffMax = TimeSpan.FromMilliseconds(49) } },
        { "FragmentedBytesMax", new() { FragmentedBytesMax = 0 } },
        { "SharedEventsMax", new() { SharedEventsMax = 0 } },
        { "SharedBytesMax", new() { SharedBytesMax = 0 } },
    };

    public static TheoryData<string, VigilChannelOptions> ChannelsOutOfBounds => new()
    {
        { "DialTimeout", new() { DialTimeout = TimeSpan.Zero } },
        { "KeepAliveTime", new() { KeepAliveTime = TimeSpan.FromMilliseconds(999) } },
        { "KeepAliveTimeout", new() { KeepAliveTimeout = TimeSpan.Zero } },
        { "ReconnectPauseMax", new() { ReconnectPauseMax = TimeSpan.Zero } },
        { "SyncInterval", new() { SyncInterval = TimeSpan.FromSeconds(-1) } },
    };

    [Theory]
    [MemberData(nameof(OutOfBounds))]
    public void A_client_option_out_of_range_is_refused(string name, VigilClientOptions options) =>
        Assert.Throws<ArgumentOutOfRangeException>(
            name, () => VigilChannel.Connect(["127.0.0.1:1"], options, new VigilChannelOptions()));

    [Theory]
    [MemberData(nameof(ChannelsOutOfBounds))]
    public void A_channel_option_out_of_range_is_refused(string name, VigilChannelOptions options) =>
        Assert.Throws<ArgumentOutOfRangeException>(
            name, () => VigilChannel.Connect(["127.0.0.1:1"], new VigilClientOptions(), options));

    [Fact]
    public void Options_at_their_limits_are_accepted()
    {
        var least = new VigilClientOptions
        {
            RequestTimeout = TimeSpan.FromTicks(1),
            AttemptsMax = 1,
            BackoffMin = TimeSpan.FromTicks(1),
            BackoffMax = TimeSpan.FromTicks(1),
            FragmentedBytesMax = 1,
            SharedEventsMax = 1,
            SharedBytesMax = 1,
        };
        var scheduler = new Scheduler(new ChoiceStream(new RandomWalk(1)));
        var process = scheduler.NewProcess("client");
        var server = new SimNetwork(scheduler, new LinkOptions()).Connect(process, "server");
        var watch = ClientWatchOptions.For("k");
        foreach (var options in (VigilClientOptions[])[least, least with { RequestTimeout = Timeout.InfiniteTimeSpan }])
        {
            using var client = new VigilClient([server], options, process.Clock, process, process);
            client.Watch(watch with { FromLastRevision = true }, default);
            client.Watch(watch with { SnapshotFirst = true }, default);
            client.Watch(watch with { CursorStore = new MemoryCursorStore(), CursorName = "c" }, default);
        }
    }

    [Fact]
    public void The_text_of_options_hides_the_password()
    {
        var text = $"{new VigilClientOptions { User = "ada", Password = "hunter2" }}";
        Assert.Contains("User = ada, Password = ***,", text, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", text, StringComparison.Ordinal);
    }

    [Fact]
    public void An_empty_list_of_endpoints_is_refused()
    {
        Assert.Throws<ArgumentException>("endpoints", () => VigilChannel.Connect([]));
        Assert.Throws<ArgumentException>(
            "endpoints", () => new VigilClient([], new VigilClientOptions(), TimeProvider.System, new OsEntropy()));
    }

    [Fact]
    public void Contradictory_watch_options_are_refused_by_name()
    {
        using var client = VigilChannel.Connect("127.0.0.1:1");
        var watch = ClientWatchOptions.For("k");
        Assert.Throws<ArgumentException>(
            "CursorName", () => client.Watch(watch with { CursorStore = new MemoryCursorStore() }, default));
        Assert.Throws<ArgumentException>(
            "FromLastRevision",
            () => client.Watch(watch with { FromLastRevision = true, SnapshotFirst = true }, default));
    }

    /// <summary>Longer than any .NET timer, and than any connection's time-out.</summary>
    [Fact]
    public async Task Durations_beyond_the_maximum_timer_duration_work()
    {
        using var timeout = new CancellationTokenSource(Hang.Timeout);
        await using var host = await VigilHost.StartAsync(
            new VigilServerOptions
            {
                InMemory = true,
                ListenClientUrls = ["http://127.0.0.1:0"],
                Limits = new ServerLimits { ProgressInterval = Long },
            },
            timeout.Token);
        await using var client = VigilChannel.Connect(
            host.Urls,
            new VigilClientOptions { RequestTimeout = Long, BackoffMax = TimeSpan.MaxValue },
            new VigilChannelOptions
            {
                DialTimeout = Long,
                KeepAliveTime = Long,
                KeepAliveTimeout = Long,
                ReconnectPauseMax = Long,
            });
        Assert.Equal(2, (await client.PutAsync("k", "v", timeout.Token)).Header.Revision);
        var options = ClientWatchOptions.For("k") with { StartRevision = 2, ProgressNotify = true };
        await foreach (var response in client.WatchAsync(options, timeout.Token))
        {
            Assert.Equal("v", Assert.Single(response.Events).Kv.Value.ToStringUtf8());
            break;
        }
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public async Task A_canceled_watch_throws_with_the_callers_token(bool isGiven, bool readsFirst)
    {
        using var given = new CancellationTokenSource();
        using var own = new CancellationTokenSource();
        var source = isGiven ? given : own;
        await using var client = VigilChannel.Connect("127.0.0.1:1");
        var watch = client.Watch(ClientWatchOptions.For("k") with { SnapshotFirst = readsFirst }, given.Token);
        await using var responses = watch.GetAsyncEnumerator(own.Token);
        var first = responses.MoveNextAsync().AsTask();
        await source.CancelAsync();
        var canceled = await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);
        Assert.Equal(source.Token, canceled.CancellationToken);
    }

    [Fact]
    public async Task A_second_reader_of_a_watch_is_refused()
    {
        await using var client = VigilChannel.Connect("127.0.0.1:1");
        var watch = client.Watch(ClientWatchOptions.For("k"), default);
        await using (watch.GetAsyncEnumerator(default))
        {
            var again = Assert.Throws<InvalidOperationException>(() => watch.GetAsyncEnumerator(default));
            Assert.StartsWith("A watch can be read only once", again.Message, StringComparison.Ordinal);
        }
    }
}
