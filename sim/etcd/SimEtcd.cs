using Vigil.Model;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Etcd;

/// <summary>Represents a simulated etcd-compatible server or cluster that injects faults to test its clients.</summary>
/// <remarks>An instance belongs to one execution of a test.</remarks>
[EtcdArguments]
public sealed class SimEtcd
{
    /// <summary>The number of opportunities for a fault in a run without writes.</summary>
    private const int StepsWithoutWrites = 8;

    /// <summary>About the most events of a plain script. A slow client gets more time for a longer backlog.</summary>
    private const int WritesPerSettleTime = 40;

    /// <summary>Limits the wait for a quiet moment, because clients may write for ever.</summary>
    private const int MaxQuietPeriods = 12;

    private static readonly TimeSpan[] QuietPeriods = [TimeSpan.FromSeconds(5), TimeSpan.FromMilliseconds(100)];

    private readonly EtcdServers _servers;
    private readonly EtcdOptions _options;
    private readonly CallObserver _calls;
    private Task _run = Task.CompletedTask;

    /// <summary>Observes servers that are already running.</summary>
    internal SimEtcd(SimWorld world, EtcdServers servers, EtcdOptions options)
    {
        (World, _servers, _options) = (world, servers, options);
        _calls = new CallObserver(world, servers);
        if (world.Aiming is not { IsSampled: false })
        {
            world.Tally.Situations.Begin(Enum.GetNames<Situation>());
        }
    }

    /// <summary>Gets the world of the execution, for invariants, delays and other machines.</summary>
    public SimWorld World { get; }

    /// <summary>Gets the revision of the last write that any member has applied, or 1 before the first write.</summary>
    public long Revision => _servers.History.Revision;

    /// <summary>Starts the members, and waits for a leader. A test can take a parameter instead.</summary>
    /// <param name="world">The world of the execution, in fast mode or with simulated machines.</param>
    /// <param name="options">The configuration, or <see langword="null"/> for the defaults.</param>
    /// <exception cref="ArgumentException">An option is invalid.</exception>
    /// <exception cref="InvalidOperationException">The world already has a simulated etcd.</exception>
    public static async Task<SimEtcd> StartAsync(SimWorld world, EtcdOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(world);
        options ??= new EtcdOptions();
        options.Validate();
        if (world.Network.OnCall is not null)
        {
            throw new InvalidOperationException("This execution already has a SimEtcd. Use that instance.");
        }

        var aiming = options.Faults == EtcdFaults.None ? null : world.BeginAiming(CallFault.Names);
        var servers = EtcdServers.Start(world, ChooseMembers(world, options, aiming), options.Faults);
        var etcd = new SimEtcd(world, servers, options);
        world.HasStableSites = etcd._calls.FindsLivelocks = true;
        var weaknesses = servers.HasSmallBatches ? options.Weaknesses & ~Weakness.LargeBatches : options.Weaknesses;
        WeakEtcd.Start(world, weaknesses).FailsCallsOf =
            client => client != world.Test.Name && !etcd._run.IsCompleted && aiming is not { IsSampled: false };
        etcd._calls.Expectations.ExpectFaults(options.PossibleFaults);
        servers.Names.ToList().ForEach(member => world.Tally.Names.Add(member, 1));
        if (world.Trace is { } trace)
        {
            trace.Rewrite = lines => new EtcdTrace(servers.Names).Rewrite(lines);
            etcd._calls.TraceRefusedCalls();
        }

        foreach (var member in world.Host is null ? [] : servers.Names)
        {
            await Http2Endpoint.StartAsync(world, member);
        }

        await world.Test.Spawn("etcd.start", servers.WaitUntilReadyAsync);
        return etcd;
    }

    /// <summary>Starts a client program on its own machine.</summary>
    /// <param name="name">A unique name, which the trace shows.</param>
    /// <param name="main">The program. It starts again after a crash. An exception fails the test.</param>
    /// <param name="options">
    /// The restart policy and disk options of the machine, or <see langword="null"/> for the defaults.
    /// </param>
    /// <returns>The machine, whose <see cref="SimMachine.Completion"/> completes when the program returns.</returns>
    /// <exception cref="ArgumentException">The name is in use.</exception>
    public SimMachine StartClient(string name, Func<EtcdApp, Task> main, MachineOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(main);
        if (name == World.Test.Name || _servers.Names.Contains(name))
        {
            throw new ArgumentException($"The simulation uses the name {name}. Choose another name.", nameof(name));
        }

        return World.Start(name, process => main(new EtcdApp(World, _servers.Names, process)), options ?? new());
    }

    /// <summary>Performs the writes of a script in order, and injects faults at the same time.</summary>
    /// <param name="script">The writes, or <see langword="null"/> if only the clients write.</param>
    /// <returns>A task that completes when all faults have ended, except a partitioned or frozen member.</returns>
    /// <exception cref="InvalidOperationException">Another script is running.</exception>
    public Task RunAsync(EtcdScript? script = null) => RunAsync(script, EtcdFaults.None);

    /// <summary>Gives the clients <see cref="EtcdOptions.SettleTime"/> to recover, without new faults.</summary>
    /// <remarks>
    /// The time is longer after a large burst. If clients are still writing after that time, this method waits up to
    /// another minute for a pause in the writes. If the test fails afterward, the search repeats the execution with up
    /// to 7 more minutes. A test that then passes only gets a warning.
    /// </remarks>
    public Task SettleAsync() => World.Test.Spawn("etcd.settle", async () =>
    {
        await _run;
        var time = _options.SettleTime * (1 + (_servers.ExtraWrites / WritesPerSettleTime));
        await World.AwaitRecoveryAsync(time, WaitForQuietAsync);
        var advice = _servers.IsFrozen
            ? "which is frozen. Send HTTP/2 keep-alive pings to detect that"
            : "which has no leader. Send the metadata hasleader with the watch to get an error instead";
        foreach (var client in _calls.Clients.Where(client => client.WatchedMembers.Contains(_servers.Isolated)))
        {
            World.Log(client.Name, $"keeps watching {_servers.Isolated}, {advice}");
        }
    });

    /// <summary>Puts a key without faults, for example to prepare the store.</summary>
    /// <exception cref="ArgumentException">The key is empty.</exception>
    public Task PutAsync(string key, string value) => WriteAsync(EtcdScript.PutOf(key, value));

    /// <summary>Deletes a key without faults.</summary>
    /// <exception cref="ArgumentException">The key is empty.</exception>
    public Task DeleteAsync(string key) => WriteAsync(EtcdScript.DeleteOf(key));

    /// <summary>Returns the keys with a prefix and their values as UTF-8 text, in ordinal order.</summary>
    /// <param name="prefix">The prefix, or an empty string for all keys. The returned keys include the prefix.</param>
    /// <param name="revision">
    /// The revision to read, which can be a compacted revision, or <see langword="null"/> for <see cref="Revision"/>.
    /// </param>
    /// <exception cref="ArgumentOutOfRangeException">The revision is negative or in the future.</exception>
    public IReadOnlyDictionary<string, string> Contents(string prefix, long? revision = null)
    {
        var last = revision ?? Revision;
        ArgumentOutOfRangeException.ThrowIfNegative(last, nameof(revision));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(last, Revision, nameof(revision));
        var contents = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (key, value, _) in Events(prefix).TakeWhile(change => change.Revision <= last))
        {
            if (value is null)
            {
                contents.Remove(key);
            }
            else
            {
                contents[key] = value;
            }
        }

        return contents;
    }

    /// <summary>Returns all changes to the keys with a prefix so far, in order, including compacted changes.</summary>
    public IReadOnlyList<EtcdEvent> Events(string prefix) =>
        [.. _servers.History.Since(revision: 0, RangeOf(prefix)).Select(static one => StoreHistory.ToEvent(one.Kv))];

    /// <summary>
    /// Fails the execution unless the events contain each change to the watched keys exactly once and in order.
    /// </summary>
    /// <remarks>
    /// Call this method after <see cref="SettleAsync"/>. The events can omit the changes that a client already read by
    /// listing the prefix. If the client began with a watch, the events can also omit the changes before that watch.
    /// </remarks>
    /// <param name="prefix">The watched prefix.</param>
    /// <param name="events">The events that a client received, across all its watches of the prefix.</param>
    /// <param name="client">
    /// The name of the client that received the events, or <see langword="null"/> to accept the reads and watches of
    /// any client.
    /// </param>
    /// <exception cref="ArgumentException">No client has that name.</exception>
    public void AssertGapFree(string prefix, IEnumerable<EtcdEvent> events, string? client = null)
    {
        ArgumentNullException.ThrowIfNull(events);
        var range = RangeOf(prefix);
        var clients = _calls.Clients.Where(view => client is null || view.Name == client).ToList();
        if (client is not null && clients.Count == 0)
        {
            throw new ArgumentException($"No client is named {client}.", nameof(client));
        }

        var baselines = clients.SelectMany(view => view.BaselinesOf(range));
        if (GapCheck.Check(_servers.History, range, [.. events], [.. baselines]) is { } violation)
        {
            World.Fail(violation.Law.Name, violation.Message);
        }
    }

    /// <inheritdoc cref="AssertGapFree(string, IEnumerable{EtcdEvent}, string?)"/>
    public void AssertGapFree(string prefix, IEnumerable<Api.Event> events, string? client = null) =>
        AssertGapFree(prefix, events.Select(static one => StoreHistory.ToEvent(ModelMapping.FromApi(one).Kv)), client);

    /// <summary>Fails the test if a situation occurs in too few of its executions.</summary>
    /// <param name="situation">The situation.</param>
    /// <param name="percent">The minimum share of the executions, from 1 to 100.</param>
    public void Require(Situation situation, int percent)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(percent, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(percent, 100);
        World.Tally.Situations.Require($"{situation}", percent);
    }

    /// <summary>Gets a value indicating whether one member serves all requests.</summary>
    internal bool HasOneMember => _servers.Names.Count == 1;

    /// <summary>Gets the revision of the last compaction that a fault has requested, or 0.</summary>
    internal long CompactRevision => _servers.CompactRevision;

    /// <summary>Runs a script without some of the configured faults.</summary>
    internal Task RunAsync(EtcdScript? script, EtcdFaults excluded)
    {
        if (!_run.IsCompleted)
        {
            throw new InvalidOperationException("Another script is running. Await RunAsync before the next call.");
        }

        var steps = script?.Steps is [_, ..] writes
            ? writes
            : [.. Enumerable.Repeat<KvRequest[]>([], StepsWithoutWrites)];
        World.LastWait = 0;
        _calls.Expectations.BeginScript(script?.Data);

        // SIGTERM ends a program as a crash does.
        excluded |= excluded.HasFlag(EtcdFaults.CrashAnywhere) ? EtcdFaults.Stop : EtcdFaults.None;
        var enabled = _options.FaultsWith(_servers.Names.Count) & ~excluded;
        var context = new FaultContext(World, _servers, _calls, steps, enabled)
        {
            Aimable = _options.PossibleFaults & ~excluded,
            Data = script?.Data,
            NeverRan = script?.NeverRan,
        };
        return _run = new ScriptRun(context).Start();
    }

    /// <summary>A cluster takes longer to simulate, so most executions have one member.</summary>
    private static int ChooseMembers(SimWorld world, EtcdOptions options, FaultAiming? aiming)
    {
        var aimed = aiming?.Fault is { } fault ? CallFault.All[fault].Enabled : EtcdFaults.None;
        return options.Members > 0 ? options.Members
            : aimed == EtcdFaults.Restore ? 1
            : (aimed & (EtcdOptions.ClusterFaults | EtcdFaults.FrozenMember)) != 0 ? 3
            : options.Faults != EtcdFaults.None && options.FaultsWith(1) == EtcdFaults.None ? 3
            : world.Fault("etcd.members", 4) == 3 ? 3
            : 1;
    }

    private async Task WaitForQuietAsync()
    {
        foreach (var period in QuietPeriods)
        {
            for (var i = 0; i < MaxQuietPeriods && World.Scheduler.Now - _servers.History.ChangedAt < period; i++)
            {
                await World.Delay(period);
            }
        }
    }

    private static KeyRange RangeOf(string prefix)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        return KeyRange.Prefix(Blob.Utf8(prefix));
    }

    private Task WriteAsync(KvRequest write) => World.Test.Spawn("etcd.write", () => _servers.WriteAsync([write]));
}
