using Grpc.Net.Client;
using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Seams.Hosting;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Audit;

/// <summary>The clients of a round: the simulator's clients over real connections.</summary>
internal sealed class RoundClients : IAsyncDisposable
{
    /// <summary>
    /// The number of keys that are written at the end. Stories may use only these, so that every watch receives a
    /// final event.
    /// </summary>
    public const int Keys = 9;

    /// <summary>
    /// How long a client waits for the creation of its watches, some of which are neither created nor refused.
    /// </summary>
    private static readonly TimeSpan WatchTimeout = TimeSpan.FromSeconds(2);

    private readonly List<SimClient> _all = [];
    private readonly List<GrpcChannel> _streams = [];
    private readonly Dictionary<(int Client, int Step), TaskCompletionSource> _begun = [];
    private readonly AuditPlan _story;
    private readonly ExecutionHistory _seen;
    private readonly Lane _lane;
    private readonly SimClient _last;
    private readonly TaskCompletionSource _over = new();
    private volatile bool _isOver;

    /// <param name="story">The story with their scripts.</param>
    /// <param name="servers">The servers to connect to.</param>
    /// <param name="first">The member that each client connects to first.</param>
    /// <param name="lane">The thread that they run on.</param>
    /// <param name="history">Records what they observe.</param>
    /// <param name="fail">Called for violations that the history does not show.</param>
    /// <param name="options">How strictly to check.</param>
    public RoundClients(
        AuditPlan story,
        AuditServers servers,
        IReadOnlyList<int> first,
        Lane lane,
        HistoryRecorder history,
        Action<Law, string> fail,
        RoundOptions options)
    {
        _story = story;
        _lane = lane;
        _seen = history.Finish(null, converged: false);
        var leases = new LeaseBook();
        for (var i = 0; i < story.Clients.Count; i++)
        {
            _all.Add(Create(i, story.Clients[i], first[i]));
        }

        _last = Create(story.Clients.Count, new AuditClient([]), 0);
        for (var i = 0; i < story.Clients.Count; i++)
        {
            for (var step = 0; step <= story.Clients[i].Steps.Count; step++)
            {
                _begun[(i, step)] = new TaskCompletionSource();
            }
        }

        SimClient Create(int number, AuditClient client, int place)
        {
            var name = $"client {number}";
            var count = client.KnowsOne ? 1 : servers.Count;
            string[] urls =
            [
                .. Enumerable.Range(place, count).Select(i => servers.UrlFor(name, i % servers.Count)),
            ];
            var connected = Connect(client, urls, servers.RevisionOffset);
            _streams.Add(AuditServers.OpenChannel(urls[0]));
            var stream = new RevisionShift(_streams[^1].CreateCallInvoker(), servers.RevisionOffset);
            return new SimClient(
                number, new ClientScript([]), lane, TimeProvider.System, connected, [stream], history, leases, fail,
                restsMs: 5, thinksMs: 0, operators: null)
            {
                // The revision that emptied the store has events, which are not of this round.
                MinWatchStart = servers.RevisionOffset > 0 ? 2 : 1,
                OnUnimplemented =
                    options.IsStrict ? null : call => Unimplemented.Add($"{call}, because it is unimplemented"),
            };
        }
    }

    /// <summary>The calls that the servers have turned out to lack.</summary>
    public HashSet<string> Unimplemented { get; } = [];

    /// <summary>
    /// Completes when a client begins a step. The index after the last step stands for the end of the script.
    /// </summary>
    public Task BegunAsync(int client, int step) =>
        _begun.TryGetValue((client, step), out var begun) ? begun.Task : Task.CompletedTask;

    /// <summary>Completes when all scripts have finished or the time is up.</summary>
    public Task Over => _over.Task;

    /// <summary>Runs the scripts of all clients.</summary>
    public Task RunAsync() =>
        Task.WhenAll(_all.Select((client, i) => _lane.Spawn("client", () => RunAsync(client, i))));

    /// <summary>Stops the clients after their current steps.</summary>
    public void Stop() => _isOver = true;

    /// <summary>Disables the pauses of slow readers.</summary>
    public void Hurry()
    {
        _over.TrySetResult();
        foreach (var begun in _begun.Values)
        {
            // Release the faults that wait for steps that will not be executed any more.
            begun.TrySetResult();
        }

        _all.ForEach(client => client.Hurry(wakes: true));
    }

    /// <summary>Sends a request that is not of any script.</summary>
    public Task<Outcome> CallAsync(Model.Request request) => _last.CallAsync(request);

    /// <summary>Puts a unique value to a key.</summary>
    public Task<Outcome> PutAsync(int key) => TakeAsync(new PutStep(key, PrevKv: false));

    /// <summary>Returns the store's revision; null when no server responds.</summary>
    public async Task<long?> ReadRevisionAsync() => (await _last.ReadNewestAsync())?.Revision;

    /// <summary>Called when all writes have ended.</summary>
    public void CalmBegins() => _all.ForEach(client => client.Hurry(wakes: true));

    /// <summary>Checks that watches that requested progress notifications received one.</summary>
    public void CheckNotified(long newest, bool answersRequests) =>
        _all.ForEach(client => client.CheckNotified(newest, answersRequests));

    /// <summary>Stops every watch and all clients.</summary>
    /// <returns>The unexpected errors with which watches ended.</returns>
    public async Task<IReadOnlyList<string>> StopWatchesAsync()
    {
        var odd = new List<string>();
        foreach (var client in _all.Append(_last))
        {
            try
            {
                await client.StopWatchesAsync();
            }
            catch (UnexpectedWatchException unexpected)
            {
                odd.Add(unexpected.Message);
            }
        }

        return odd;
    }

    public ValueTask DisposeAsync()
    {
        _streams.ForEach(stream => stream.Dispose());
        return ValueTask.CompletedTask;
    }

    private static VigilClient Connect(AuditClient client, string[] urls, long revisionOffset)
    {
        var options = new VigilClientOptions
        {
            AttemptsMax = 40,
            BackoffMax = TimeSpan.FromMilliseconds(100),
            RequireLeader = client.RequiresLeader,
            MergeWatches = client.MergesWatches,
            WatchStartDelay = TimeSpan.FromMilliseconds(1),
        };
        var channelOptions = new VigilChannelOptions
        {
            // etcd disconnects clients that ping more often than every five seconds.
            KeepAliveTime = TimeSpan.FromSeconds(6),
            KeepAliveTimeout = TimeSpan.FromSeconds(4),
            ReconnectPauseMax = TimeSpan.FromMilliseconds(50),
        };
        var connections = new Connections(url =>
        {
            var channel = VigilChannel.Open(url, channelOptions.Check(), new ClientTls(new VigilTlsOptions(), null));
            return (new RevisionShift(channel.CreateCallInvoker(), revisionOffset), channel);
        });
        return new VigilClient(urls, connections, options, TimeProvider.System, new OsEntropy(), new PoolSpawner());
    }

    private async Task<Outcome> TakeAsync(ScriptStep step)
    {
        await _last.TakeAsync(step);
        return _seen.Operations.Last(operation => operation.Client == _story.Clients.Count).Outcome;
    }

    private async Task RunAsync(SimClient client, int number)
    {
        var steps = _story.Clients[number].Steps;
        for (var place = 0; place < steps.Count && !_isOver; place++)
        {
            _begun[(number, place)].TrySetResult();
            var watches = _seen.Watches.Count(watch => watch.Client == number);
            await RepeatAsync(client, steps[place]);
            if (_story.Clients[number].AwaitsWatches)
            {
                await AwaitWatchesAsync(number, watches + WatchesOf(steps[place]));
            }
        }

        _begun[(number, steps.Count)].TrySetResult();
        while (_story.IsSoak && !_isOver)
        {
            // Each watch keeps its events until the end, so no further ones are started.
            foreach (var step in steps.Where(static step => WatchesOf(step) == 0))
            {
                await RepeatAsync(client, step);
            }

            // A script without a call would never let other work run.
            await Task.Delay(1);
        }
    }

    private static int WatchesOf(AuditStep step) => step.Do switch
    {
        WatchStep => step.Times,
        StreamStep stream => step.Times * stream.Watches.Count,
        _ => 0,
    };

    private async Task AwaitWatchesAsync(int client, int count)
    {
        var begin = TimeProvider.System.GetTimestamp();
        while (_seen.Watches.Count(watch => watch.Client == client && watch.Items.Count > 0) < count
            && TimeProvider.System.GetElapsedTime(begin) < WatchTimeout)
        {
            await Task.Delay(1);
        }
    }

    private async Task RepeatAsync(SimClient client, AuditStep step)
    {
        var left = step.Times;
        await Task.WhenAll(Enumerable.Range(0, Math.Min(step.AtOnce, step.Times)).Select(async _ =>
        {
            while (left-- > 0 && !_isOver)
            {
                await client.TakeAsync(step.Do);
                if (step.PauseMs > 0)
                {
                    await Task.Delay(step.PauseMs);
                }
            }
        }));
    }
}
