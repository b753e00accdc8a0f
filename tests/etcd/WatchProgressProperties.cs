using Vigil.Client;
using Vigil.Sim.Etcd;
using Xunit;

namespace Vigil.Tests.Etcd;

/// <summary>A watch gets its requested progress, and its position advances, although etcd ignores requests.</summary>
public sealed class WatchProgressProperties
{
    private static readonly ClientWatchOptions Quiet = ClientWatchOptions.For(KeySelector.Prefix("quiet/"));

    [EtcdProperty(Members = 1, Faults = EtcdFaults.None, Executions = 150)]
    public Task A_notification_includes_the_earlier_writes(SimEtcd etcd) => ObservedLink.RunAsync(etcd, async link =>
    {
        await using var client = link.Connect(new() { MergeWatches = link.Choose("merges", false, true) });
        var revision = await WriteAsync(client);
        var watch = client.Watch(link.Choose(
            "start",
            Quiet,
            Quiet with { SnapshotFirst = true },
            Quiet with { StartRevision = revision + 1 },
            Quiet with { StartRevision = 1 }));
        await using var progress = watch.Where(static response => response.IsProgressNotify).GetAsyncEnumerator();
        using var others = new CancellationTokenSource();
        for (var round = 0; round < 3; round++)
        {
            // Requested progress must not depend on the periodic check.
            var deadline = link.WaitAsync(seconds: 3);
            await watch.RequestProgressAsync();
            await progress.MoveNextAsync();
            Assert.False(deadline.IsCompleted, "The notification is late.");
            Assert.Equal(revision, progress.Current.Header.Revision);

            revision = await WriteAsync(client);
            await StartOtherWatchAsync(link, client, revision, others.Token);
        }

        others.Cancel();
    });

    [EtcdProperty(Members = 1, Faults = EtcdFaults.None, Executions = 40)]
    public Task A_quiet_watch_outlasts_a_compaction_and_a_reconnect(SimEtcd etcd) =>
        ObservedLink.RunAsync(etcd, async link =>
        {
            await using var client = link.Connect(new() { MergeWatches = link.Choose("merges", false, true) });
            var positions = new MemoryCursorStore();
            var options = Quiet with { RequireLeader = link.Choose("requires leader", true, false) };
            var first = client.WatchAsync(options).FirstAsync().AsTask();
            using var others = new CancellationTokenSource();
            var saving = options with { CursorStore = positions, CursorName = "saved" };
            var saved = client.WatchAsync(saving, others.Token).FirstAsync().AsTask();
            await link.WaitAsync(seconds: 1);
            var revision = await WriteAsync(client);
            await client.CompactAsync(revision);
            await StartOtherWatchAsync(link, client, revision, others.Token);
            await link.WaitAsync(seconds: 12);

            others.Cancel();
            await Assert.ThrowsAsync<OperationCanceledException>(() => saved);
            link.BreakStreams();
            await client.PutAsync("quiet/flag", "on");

            Assert.Single((await first).Events);
            Assert.Single((await client.WatchAsync(saving).FirstAsync()).Events);
        });

    [EtcdProperty(Members = 1, Faults = EtcdFaults.None, Executions = 30)]
    public Task Progress_that_overtakes_events_causes_no_gap_in_a_watch_that_did_not_ask(SimEtcd etcd) =>
        ObservedLink.RunAsync(etcd, async link =>
        {
            link.ReportVersion(link.Choose("version", "3.3.27", "3.4.24", "3.5.7", "unknown"));
            link.Withholds = static response => response.Events.Count > 0;
            await using var client = link.Connect();
            var first = client.WatchAsync(Quiet).FirstAsync().AsTask();
            var asking = client.Watch(ClientWatchOptions.For("another"));
            var answer = asking.FirstAsync().AsTask();
            await link.WaitAsync(seconds: 1);
            var overtaken = await client.PutAsync("quiet/flag", "on");
            await link.WaitAsync(seconds: 25);
            await asking.RequestProgressAsync();
            await answer;

            link.Withholds = static _ => false;
            link.BreakStreams();
            await client.PutAsync("quiet/flag", "off");

            Assert.Equal(overtaken.Header.Revision, (await first).Events[0].Kv.ModRevision);
        });

    /// <summary>A watch of the next revision keeps etcd from reporting progress, so a timer creates it again.</summary>
    [EtcdProperty(Members = 1, Faults = EtcdFaults.None, Executions = 60)]
    public Task Writes_during_the_repeated_creation_of_a_watch_arrive_once(SimEtcd etcd) =>
        ObservedLink.RunAsync(etcd, async link =>
        {
            link.WatchSeconds = link.Choose("link", 0, 0.05, 0.2);
            await using var client = link.Connect();
            var lagging = client.Watch(ClientWatchOptions.For("last"));
            var last = lagging.FirstAsync(static response => response.Events.Count > 0).AsTask();
            await link.WaitAsync(seconds: 1);
            var options = Quiet with { StartRevision = await WriteAsync(client) + 1 };
            var delivered = client.WatchAsync(options).SelectMany(static response => response.Events)
                .TakeWhile(static change => !change.Kv.Value.IsEmpty).Select(static change => change.Kv.ModRevision)
                .ToListAsync().AsTask();
            await link.WaitAsync(seconds: 1);

            // Without a request, the periodic check of the stream asks for progress after 10 seconds.
            await (link.Choose("asks", true, false) ? lagging.RequestProgressAsync() : link.WaitAsync(seconds: 8));
            List<long> written = [];
            while (written.Count < 3)
            {
                await link.WaitAsync(link.Choose("pause", 0, 0.05, 0.1, 0.125, 0.3));
                written.Add((await client.PutAsync("quiet/flag", "on")).Header.Revision);
            }

            await link.WaitAsync(seconds: 2);
            await client.PutAsync("quiet/flag", "");
            await client.PutAsync("last", "");
            await last;
            Assert.Equal(written, await delivered);
        });

    private static async Task<long> WriteAsync(VigilClient client)
    {
        await client.PutAsync("other", "1");
        return (await client.PutAsync("other", "2")).Header.Revision;
    }

    /// <summary>Starts a watch of the kind that keeps etcd from reporting progress on its stream.</summary>
    private static async Task StartOtherWatchAsync(
        ObservedLink link, VigilClient client, long revision, CancellationToken stop)
    {
        var start = link.Choose("other start", 0, 1, revision + 1, revision + 100);
        _ = ReadAsync();
        await link.WaitAsync(link.Choose("other pause", 0, 0.5));

        async Task ReadAsync() => await Record.ExceptionAsync(async () =>
            await client.WatchAsync(ClientWatchOptions.For("idle") with { StartRevision = start }, stop).CountAsync());
    }
}
