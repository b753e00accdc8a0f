using System.Diagnostics;
using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Sim.Audit.Rounds;
using Vigil.Sim.Audit.Servers;
using Vigil.Sim.Audit.Stories;
using Vigil.Sim.Harness.Checks.History;
using Vigil.Sim.Harness.Workloads;

namespace Vigil.Interop.Soak;

/// <summary>A soak test: one long audit round, in which clients work until the last fault has been healed.</summary>
/// <remarks>Each member has one additional client, a prober, that measures when the member accepts writes.</remarks>
internal sealed class Soak(SoakOptions options, Fleet members, Action<string> print) : IRoundDriver
{
    /// <summary>After this many operations clients slow down, to limit the oracle's memory in a long run.</summary>
    private const int OperationsAtFullSpeed = 150_000;

    private readonly Stopwatch _clock = new();
    private readonly List<Task> _probes = [];
    private readonly FaultInjector _faults = new(members, new StoryRandom(unchecked((ulong)options.Seed)));
    private bool _isOver;

    /// <summary>Starts the members, runs the test and checks the history.</summary>
    public static async Task<SoakResult> RunAsync(SoakOptions options, Action<string> print)
    {
        var settings = new Dictionary<Setting, int> { [Setting.ProgressMs] = 500 };
        var program = ServerProgram.VigilWithShortLog(options.Server).WithSettings(settings);
        await using var members = await Fleet.StartAsync(new FleetOptions(program, options.Members, options.DataDir));
        var workers = Enumerable.Range(0, options.Clients).Select(i => new AuditClient([]) { First = i });
        var probers = members.Urls.Select((_, i) => new AuditClient([]) { First = i, KnowsOne = true });
        var soak = new Soak(options, members, print);
        var round = await Round.RunAsync(
            new AuditPlan(members.Count, [.. workers, .. probers], []),
            members,
            new RoundOptions { Driver = soak, IsStrict = true, Timeout = FaultInjector.Timeout },
            CancellationToken.None);
        return new SoakResult(round, soak._faults, soak._clock.Elapsed, members.Logs);
    }

    /// <inheritdoc/>
    public VigilClient Connect(int client, string[] urls)
    {
        var calls = client < options.Clients
            ? new VigilClientOptions
            {
                AttemptsMax = 40,
                BackoffMax = TimeSpan.FromMilliseconds(100),
                RequireLeader = client % 3 == 1,
                MergeWatches = client % 4 == 3,
            }
            : new VigilClientOptions { AttemptsMax = 1, RequestTimeout = TimeSpan.FromSeconds(3) };
        var channel = new VigilChannelOptions
        {
            KeepAliveTime = TimeSpan.FromSeconds(2),
            KeepAliveTimeout = TimeSpan.FromSeconds(2),
            ReconnectPauseMax = TimeSpan.FromMilliseconds(50),
        };
        return VigilChannel.Connect(urls, calls, channel);
    }

    /// <inheritdoc/>
    public async Task RunAsync(RoundClients clients, HistoryRecorder history)
    {
        _clock.Start();
        var seen = history.Finish(null, converged: false);
        Task[] work = [.. Enumerable.Range(0, options.Clients).Select(client => WorkAsync(clients, client, seen))];
        try
        {
            await InjectFaultsAsync(clients, history, seen);
        }
        finally
        {
            _isOver = true;
            clients.Hurry();
            await Task.WhenAll([.. work, .. _probes]);
            _clock.Stop();
        }
    }

    private async Task WorkAsync(RoundClients clients, int client, ExecutionHistory seen)
    {
        var random = new StoryRandom(unchecked((ulong)options.Seed + (ulong)client));
        var steps = new StepGenerator(random, isCluster: members.Count > 1);
        await clients.TakeAsync(client, steps.Everything());
        while (!_isOver)
        {
            await clients.TakeAsync(client, steps.Next());
            await Task.Delay(random.Next(seen.Operations.Count < OperationsAtFullSpeed ? 4 : 200));
        }
    }

    private async Task InjectFaultsAsync(RoundClients clients, HistoryRecorder history, ExecutionHistory seen)
    {
        var printsEvery = members.Count == 1 ? Math.Max(1, options.Rounds / 5) : 1;
        var timeLimit = options.Time ?? TimeSpan.MaxValue;
        for (var round = 1; round <= options.Rounds && _clock.Elapsed <= timeLimit; round++)
        {
            var (operationsBefore, begin) = (seen.Operations.Count, _clock.Elapsed);
            var fault = await _faults.StrikeAsync(history, () => Probe(clients));
            if (round % printsEvery == 0)
            {
                var rate = (seen.Operations.Count - operationsBefore) / (_clock.Elapsed - begin).TotalSeconds;
                print($"{_clock.Elapsed.TotalSeconds,5:n1} s  round {round}/{options.Rounds}  {fault}; "
                    + $"{rate:n0} ops/s, {_faults.Kills} kills, {seen.Operations.Count:n0} operations");
            }
        }
    }

    /// <summary>Puts through the next member in turn, independently of the clients' work.</summary>
    private void Probe(RoundClients clients)
    {
        var prober = options.Clients + (_probes.Count % members.Count);
        _probes.Add(clients.TakeAsync(prober, new PutStep(_probes.Count % RoundClients.Keys, PrevKv: false)));
    }
}
