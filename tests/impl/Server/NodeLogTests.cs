using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using Vigil.Api;
using Vigil.Client.Hosting;
using Vigil.Server.Hosting;
using Vigil.Server.Hosting.Observing;
using Vigil.Sim.Audit;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>What a durable member logs.</summary>
public sealed class NodeLogTests : IDisposable
{
    private readonly CancellationTokenSource _timeout = new(Hang.Timeout);
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("vigil-log-");
    private readonly LogLines _log = new();

    public void Dispose()
    {
        _log.Dispose();
        _timeout.Dispose();
        _folder.Delete(recursive: true);
    }

    [Fact]
    public void A_slow_disk_and_an_unreachable_member_are_logged_once()
    {
        using var loggers = LoggerFactory.Create(_log.To);
        var clock = new FakeTimeProvider();
        var log = new NodeLog(Options.Create(new VigilServerOptions()), clock, loggers.CreateLogger<NodeLog>());
        log.Synced(3, TimeSpan.FromSeconds(1));
        log.Synced(4, TimeSpan.FromSeconds(2));

        // A member that is shutting down still writes for a moment after it has closed its port.
        for (var i = 0; i < 50; i++)
        {
            log.Unreachable(0xa1);
            log.Received(0xa1);
            clock.Advance(TimeSpan.FromMilliseconds(400));
        }

        clock.Advance(TimeSpan.FromMilliseconds(600));
        log.Received(0xa1);
        log.Received(0xa1);
        Assert.Equal(
            [
                "The disk took 2000 ms to persist 4 entries: check the disk load",
                "Member a1 can't be reached; the first failure was 10 s ago",
                "Member a1 can be reached again",
            ],
            _log.Lines.Select(line => line.Split("NodeLog ")[1].Trim()));
    }

    [Fact]
    public void Only_a_lasting_outage_causes_warnings_and_at_most_one_a_minute()
    {
        using var loggers = LoggerFactory.Create(_log.To);
        var clock = new FakeTimeProvider();
        var log = new NodeLog(Options.Create(new VigilServerOptions()), clock, loggers.CreateLogger<NodeLog>());

        // The other members start late, and the leader changes once.
        Pass(seconds: 9, () => log.Unreachable(0xa1));
        log.LeaderChanged(term: 2, leader: 0xa1);
        log.LeaderChanged(term: 3, leader: 0);
        Pass(seconds: 2);
        log.LeaderChanged(term: 3, leader: 0xa2);
        Pass(seconds: 100);
        log.Unreachable(0xa1);
        Assert.Empty(Warnings());

        log.LeaderChanged(term: 3, leader: 0);
        Pass(seconds: 100);
        log.LeaderChanged(term: 4, leader: 0xa2);
        Pass(seconds: 10, () => log.Ticked(isStalled: true));
        Assert.Collection(
            Warnings(),
            line => Assert.Contains("no leader for 3 s", line, StringComparison.Ordinal),
            line => Assert.Contains("no leader for 63 s", line, StringComparison.Ordinal),
            line => Assert.Contains("is the leader of term 4", line, StringComparison.Ordinal),
            line => Assert.Contains("stalled", line, StringComparison.Ordinal));

        IEnumerable<string> Warnings() => _log.Lines.Where(line => line.Contains("Warning", StringComparison.Ordinal));

        void Pass(int seconds, Action? eachSecond = null)
        {
            for (var i = 0; i < seconds; i++)
            {
                clock.Advance(TimeSpan.FromSeconds(1));
                log.Ticked(isStalled: false);
                eachSecond?.Invoke();
            }
        }
    }

    [Fact]
    public async Task Events_and_slow_calls_are_logged_without_keys_or_values()
    {
        await using (var host = await VigilHost.StartAsync(
            new VigilServerOptions
            {
                ListenClientUrls = ["http://127.0.0.1:0"],
                DataDir = Path.Combine(_folder.FullName, "data"),
                Cluster = new ClusterOptions { ListenPeerUrls = [$"http://127.0.0.1:{Ports.Next()}"] },
                Logging = _log.To,
                Observing = new ObservingOptions { SlowApply = TimeSpan.Zero, SlowCall = TimeSpan.Zero },
            },
            _timeout.Token))
        {
            await using var client = VigilChannel.Connect(host.Urls[0]);
            var revision = (await client.PutAsync("a-key", "a-value", _timeout.Token)).Header.Revision;
            await client.CompactAsync(revision, _timeout.Token);
            using var channel = Direct.Channel(host.Urls[0]);
            var maintenance = new Maintenance.MaintenanceClient(channel);
            foreach (var action in new[]
            {
                AlarmRequest.Types.AlarmAction.Activate, AlarmRequest.Types.AlarmAction.Deactivate,
            })
            {
                await maintenance.AlarmAsync(
                    new AlarmRequest { Action = action, Alarm = AlarmType.Nospace, MemberID = 0xa1 },
                    cancellationToken: _timeout.Token);
            }
        }

        var lines = string.Join('\n', _log.Lines);
        Assert.Matches("Information .* Member [0-9a-f]+ is the leader of term 2", lines);
        Assert.Matches("Information .* History before revision 2 was compacted", lines);
        Assert.Matches("Warning .* Alarm Nospace of member a1 was raised", lines);
        Assert.Matches("Information .* Alarm Nospace of member a1 was disarmed", lines);
        Assert.Matches(@"Warning .* Entry \d+ of the WAL took \d+ ms to apply: PutOp", lines);
        Assert.Matches(
            @"Warning .* A call to /etcdserverpb.KV/Put took \d+ ms \(client: 127.0.0.1:\d+, status: OK\)", lines);
        Assert.DoesNotContain("a-key", lines, StringComparison.Ordinal);
        Assert.DoesNotContain("a-value", lines, StringComparison.Ordinal);
    }
}
