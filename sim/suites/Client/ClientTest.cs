using Vigil.Client;
using Vigil.Sim.Engine;
using Vigil.Sim.Engine.Network;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>
/// Tests the client library alone: the users of one client make calls, watch keys and keep leases alive while fake
/// servers misbehave in every permitted way. Each user must get what the library's documentation promises, and no
/// resources may be left behind.
/// </summary>
/// <remarks>
/// With real servers, most of these situations would take thousands of executions to reach: they rarely refuse
/// requests, and are only silent when they are down.
/// </remarks>
internal sealed class ClientTest
{
    /// <summary>More events than may be buffered for a reader.</summary>
    private const int ChangesMax = 8;

    /// <summary>
    /// The maximum number of callbacks that a running watch may register: it has one stream, whose calls observe the
    /// user's tokens through a few linked ones.
    /// </summary>
    private const int MaxRegistrations = 8;

    /// <summary>Longer than the longest pause, timeout and keep-alive interval.</summary>
    private static readonly TimeSpan Healed = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(5);

    private readonly SimWorld _world;
    private readonly SimNetwork _network;
    private readonly SimProcess _process;
    private readonly FakeServers _servers;
    private readonly ResponseFaultKind _kind;
    private readonly SilentServer _silent;
    private readonly List<WatchUser> _watches = [];

    /// <param name="world">The world of the execution.</param>
    private ClientTest(SimWorld world)
    {
        _world = world;

        // With a window of a single message, a request waits until the server has read the previous one.
        var window = Below("window", 2) == 0 ? new LinkOptions().WindowBytes : 1;
        var count = 1 + Below("servers", 3);
        _kind = (ResponseFaultKind)Below("trouble", 4);
        _kind = _kind == ResponseFaultKind.OneSilent && count == 1 ? ResponseFaultKind.Any : _kind;
        var latency = TimeSpan.FromMilliseconds(_kind == ResponseFaultKind.None ? 0 : 20 * Below("latency", 2));
        _network = new SimNetwork(world.Scheduler, new LinkOptions { WindowBytes = window, LatencyMin = latency })
        {
            Log = world.Network.Log,
        };
        _process = world.Scheduler.NewProcess("client");
        _process.OnFailure = (name, failure) => world.Threw("client", name, failure);
        _servers = new FakeServers(count, world.Scheduler, _network, Below);

        // The fake servers cut their own fragments, and keep account of them.
        var weaknesses = Weakness.All & ~Weakness.LargeBatches;
        WeakEtcd.Start(world, weaknesses, _network).FailsCallsOf = _ => _servers.ResponseFaults.Odds > 0;
        _silent = new SilentServer(_process, Fail);
    }

    /// <summary>Runs the execution.</summary>
    public static Task RunAsync(SimWorld world) => new ClientTest(world).RunAsync();

    private async Task RunAsync()
    {
        var options = DrawOptions();
        var pacing = new Pacing(_process, options, _servers.Count, Fail);
        var connection = new OwnedConnection();
        var client = new VigilClient(
            [
                .. Enumerable.Range(0, _servers.Count).Select(server =>
                    new PacedInvoker(_network.Connect(_process, FakeServers.NameOf(server)), pacing)),
            ],
            options with { OnWatchRead = pacing.AllowUnlimitedRetries },
            _process.Clock,
            _process,
            _process,
            owned: [connection]);
        _servers.History.Change([0, 1], deletes: false);
        _servers.History.Change([2], deletes: false);
        pacing.OnWatch = request => CheckStart(request, options);
        var users = StartUsers(client, options, pacing);
        var trouble = new ServerFaults(_kind, _servers, _network, _world.Test, _process, _silent, Below);
        await trouble.RunAsync();
        await users;
        await CheckWatchesAsync(client, options, pacing);
        _servers.Heal();
        await _process.Spawn("progress", () => CheckEarlyProgressAsync(client));
        var left = new ClientLeakCheck(client, _process, _servers, _world.Test, Below, Fail);
        await left.CheckAsync();
        await left.GiveUpAsync();
        await left.CheckAsync();
        await new AnyMethodCheck(_process, options, Fail).RunAsync();
        await new AnyStreamCheck(_process, options, Fail).RunAsync();
        _servers.KillAll();
        await new NoServerCheck(client, options, pacing, _process, Fail).TryAsync();
        _servers.Heal();
        await left.CheckAsync();
        await CheckRestartAsync(options);
        await CloseAsync(client);
        if (!connection.IsClosed)
        {
            Fail("a client was closed, but its connections were not");
        }
    }

    /// <summary>Starts the users that make calls and those that watch.</summary>
    /// <returns>Completes when the users that make calls have finished.</returns>
    private Join StartUsers(VigilClient client, VigilClientOptions options, Pacing pacing)
    {
        var users = Below("users", 4);
        var join = new Join(_world.Scheduler, users);
        var limits = new CallLimits(
            _process, options.RequestTimeout, Below("gives up", 2) * 3, isCalm: _kind == ResponseFaultKind.None, Fail);
        for (var number = 0; number < users; number++)
        {
            var user = new CallUser(
                number, client, _process, limits, pacing, options, _servers, _silent, isAlone: users == 1,
                isPrompt: _kind is ResponseFaultKind.None or ResponseFaultKind.Refusals,
                isCalm: _kind == ResponseFaultKind.None,
                Below, Fail);
            _ = _process.Spawn("calls", () => join.RunAsync(() => user.RunAsync(1 + Below("calls", 8))));
        }

        foreach (var index in _world.Repeat("watch", Below("watches", 3) + (users == 0 ? 1 : 0)))
        {
            var user = new WatchUser(client, _process, _servers, options.FragmentedBytesMax, Below, Fail);
            _watches.Add(user);
            _ = _process.Spawn("watch", user.RunAsync);
        }

        return join;
    }

    private VigilClientOptions DrawOptions()
    {
        var backoff = TimeSpan.FromMilliseconds(1 + Below("backoff", 3));
        return new VigilClientOptions
        {
            RequestTimeout = TimeSpan.FromSeconds(Below("timeout", 2) == 0 ? 2 : 15),
            AttemptsMax = 1 + Below("attempts", 8),
            BackoffMin = backoff,
            BackoffMax = backoff * (1 + Below("longest", 12)),
            MergeWatches = Below("merges", 2) == 1,
            RequireLeader = _servers.ResponseFaults.WantsLeader = Below("leader", 2) == 1,
            SharedEventsMax = 1 + Below("shared", 6),

            // Room for either two responses with one event each or more than there ever is.
            SharedBytesMax = Below("shared bytes", 2) == 0 ? new VigilClientOptions().SharedBytesMax : 250,
            FragmentedBytesMax =
                Below("bytes", 3) == 2 ? 40 + Below("most", 300) : new VigilClientOptions().FragmentedBytesMax,
        };
    }

    /// <summary>Checks that a server watch needs no history that its users have passed.</summary>
    /// <remarks>etcd reads every change to any key from the start revision on.</remarks>
    private void CheckStart(Api.WatchCreateRequest request, VigilClientOptions options)
    {
        // A shared watch can be behind all its users, after the one that began it has left.
        var mayBeBehind = options.MergeWatches && _watches.Count > 1;
        var position = _watches.Where(user => user.Key == request.Key).Min(static user => (long?)user.Position);
        if (!mayBeBehind && request.StartRevision > 0 && request.StartRevision < position)
        {
            Fail($"a watch resumes at revision {request.StartRevision}, but its user needs nothing before {position}");
        }
    }

    private async Task CheckWatchesAsync(VigilClient client, VigilClientOptions options, Pacing pacing)
    {
        await Task.Delay(Healed, _world.Clock);
        _servers.History.Change(Enumerable.Range(0, FakeHistory.Keys), deletes: true);
        _servers.History.Change(Enumerable.Range(0, FakeHistory.Keys), deletes: false);
        _servers.History.Change(Enumerable.Range(0, FakeHistory.Keys), deletes: true);
        await Task.Delay(Soon, _world.Clock);
        foreach (var watch in _watches.Where(watch => !watch.IsOver))
        {
            await watch.AskAsync();
        }

        await Task.Delay(Soon, _world.Clock);
        _watches.ForEach(watch => watch.CheckServed());
        if (_watches.Max(static watch => (int?)watch.Registrations) is > MaxRegistrations and var waiting)
        {
            Fail($"a watch has {waiting} registrations with its user's tokens: one leaked per stream");
        }

        if (_servers.Keys.PairsRead > 0 && !_watches.Exists(static watch => watch.MayRead))
        {
            Fail("a watch read key-value pairs at its start, though it needs only the revision");
        }

        // The later watches belong to no user.
        pacing.OnWatch = null;
        await CheckFastReaderAsync(client, options);
        _watches.ForEach(watch => watch.Cancel());
        await Task.Delay(Soon, _world.Clock);
        if (_watches.Sum(watch => watch.Registrations) is > 0 and var left)
        {
            Fail($"watches have ended, but {left} registrations with their users' tokens remain");
        }
    }

    /// <summary>Checks that a single request gets progress, although etcd ignores it during a catch-up.</summary>
    private async Task CheckEarlyProgressAsync(VigilClient client)
    {
        using var timeout = new CancellationTokenSource(Soon, _process.Clock);
        var options = ClientWatchOptions.For("unused") with { StartRevision = _servers.History.Revision };
        var watch = client.Watch(options, timeout.Token);
        await watch.RequestProgressAsync();
        try
        {
            await using var responses = watch.GetAsyncEnumerator();
            await responses.MoveNextAsync();
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            Fail("a watch that was catching up got no response to its progress request");
        }
    }

    /// <summary>
    /// Checks that a fast reader is never considered too slow for a shared watch, however many events arrive.
    /// </summary>
    private async Task CheckFastReaderAsync(VigilClient client, VigilClientOptions options)
    {
        _watches.ForEach(watch => watch.Hurry());
        await Task.Delay(Soon, _world.Clock);
        var slow = client.Shared.Full;
        for (var changes = 0; changes < ChangesMax; changes++)
        {
            _servers.History.Change([changes % FakeHistory.Keys], deletes: false);
            _servers.History.Change([changes % FakeHistory.Keys], deletes: false);
            await Task.Delay(TimeSpan.FromMilliseconds(100), _world.Clock);
        }

        if (client.Shared.Full > slow && options.SharedEventsMax > 1)
        {
            Fail("a shared watch dropped a fast reader as too slow");
        }
    }

    /// <summary>Checks that the default retries outlast a restart that takes most of the timeout.</summary>
    private async Task CheckRestartAsync(VigilClientOptions drawn)
    {
        var options = new VigilClientOptions { RequestTimeout = drawn.RequestTimeout };
        options = options with { RequireLeader = drawn.RequireLeader };
        var connections = Enumerable.Range(0, _servers.Count)
            .Select(server => _network.Connect(_process, FakeServers.NameOf(server)));
        await using var client = new VigilClient([.. connections], options, _process.Clock, _process);
        var downtime = options.RequestTimeout / 10 * Below("downtime", 9);
        _servers.KillAll();
        var read = client.GetAsync("a", CancellationToken.None);
        await Task.Delay(downtime, _world.Clock);
        _servers.Heal();
        if ((await Task.WhenAny(read)).Exception?.InnerException is { } failure)
        {
            Fail($"the servers were down for {downtime} of {options.RequestTimeout}, and a read got {failure.Message}");
        }
    }

    /// <summary>Checks that closing a client ends the watches that its users share.</summary>
    private async Task CloseAsync(VigilClient client)
    {
        using var enough = new CancellationTokenSource();
        var watch = _process.Spawn("closed", async () =>
        {
            await foreach (var response in client.WatchAsync(ClientWatchOptions.For("a"), enough.Token))
            {
                Fail($"a watch got {response.ToText()}, though nothing had changed");
            }
        });
        await Task.Delay(Soon, _world.Clock);
        await client.DisposeAsync();
        enough.Cancel();
        await Task.WhenAny(watch);
    }

    /// <summary>A connection that the client owns and must dispose of.</summary>
    private sealed class OwnedConnection : IDisposable
    {
        public bool IsClosed { get; private set; }

        public void Dispose() => IsClosed = true;
    }

    private int Below(string site, int bound) => _world.Choose(site, bound);

    private void Fail(Law law, string what) => _world.Fail(law.Name, what);

    private void Fail(string what) => _world.Break(Broken.Of(what));
}
