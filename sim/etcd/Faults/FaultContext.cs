using Vigil.Model;
using Vigil.Sim.Engine;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Etcd;

/// <summary>The state and the actions that the faults of one script share.</summary>
/// <param name="world">The world of the execution.</param>
/// <param name="servers">The members.</param>
/// <param name="calls">Observes the clients.</param>
/// <param name="steps">The writes of the script. Faults take the next writes whenever they need a change.</param>
/// <param name="enabled">The enabled faults.</param>
internal sealed class FaultContext(
    SimWorld world, EtcdServers servers, CallObserver calls, IReadOnlyList<KvRequest[]> steps, EtcdFaults enabled)
{
    /// <summary>Long enough for a few round trips.</summary>
    public static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(100);

    /// <summary>The most steps of the script that one fault takes.</summary>
    private const int MaxSteps = 4;

    /// <summary>The durations of outages in Vigil's own suites, which aim no faults.</summary>
    private static readonly double[] OutageSeconds = [0.1, 0.1, 0.1, 1, 1, 4, 12, 30];

    private Task _lastWrite = Task.CompletedTask;
    private ExtraWrites? _extraWrites;

    public SimWorld World => world;

    public EtcdServers Servers => servers;

    public CallObserver Calls => calls;

    /// <summary>Applies faults without trace lines, because each aimed fault describes itself.</summary>
    public SimFaults Network { get; } = new(world.Network);

    /// <summary>The keys and values of a generated script; null for any other script.</summary>
    public ScriptData? Data { get; init; }

    /// <inheritdoc cref="EtcdScript.NeverRan"/>
    public string? NeverRan { get; init; }

    /// <summary>The faults that the search can aim, with any number of members that the test allows.</summary>
    public EtcdFaults Aimable { get; init; }

    /// <summary>Whether each outage outlasts all leases and deadlines.</summary>
    public bool IsLong { get; set; }

    /// <summary>The index of the next step of the script.</summary>
    public int Position { get; private set; }

    /// <summary>The number of steps that have not begun.</summary>
    public int StepsLeft => steps.Count - Position;

    /// <summary>Whether any of some faults is enabled.</summary>
    public bool Allows(EtcdFaults faults) => (enabled & faults) != 0;

    /// <summary>Chooses an element. Shrinking prefers the first element.</summary>
    public T Choose<T>(string site, params IReadOnlyList<T> options) => options[world.Fault(site, options.Count)];

    /// <summary>Returns true once in <paramref name="times"/> calls on average. Shrinking prefers false.</summary>
    public bool OnceIn(string site, int times) => world.Fault(site, times) == 1;

    /// <summary>Counts a fault, and adds it to the trace.</summary>
    public void Log(string machine, string fault)
    {
        calls.Expectations.CountFault();
        world.Log(machine, TraceLine.Fault + fault);
    }

    /// <summary>Waits for the end of an outage.</summary>
    public Task OutageAsync(string site) => world.Delay(
        IsLong ? calls.Times.Long
        : world.Aiming is null ? TimeSpan.FromSeconds(Choose($"{site}.time", OutageSeconds))
        : Choose($"{site}.time", calls.Times.All));

    /// <summary>Waits for a condition, with intervals that grow with the time waited.</summary>
    public async Task WaitAsync(Func<bool> condition, TimeSpan limit)
    {
        for (var waited = TimeSpan.Zero; waited < limit && !condition();)
        {
            var interval = Moment + TimeSpan.FromMilliseconds((int)(waited.TotalMilliseconds / 2));
            await world.Delay(interval);
            waited += interval;
        }
    }

    /// <summary>Lets TCP pass on a response that the trace already shows as delivered, before a fault begins.</summary>
    public async Task FinishDeliveryAsync()
    {
        var limit = world.Scheduler.Now + Moment;
        while (world.Host is not null && calls.DeliveredAt == world.Scheduler.Now && world.Scheduler.Now < limit)
        {
            await world.Delay(TimeSpan.FromMilliseconds(1));
        }
    }

    /// <summary>Breaks a client's connections to some members, and refuses new connections.</summary>
    public ActiveFault Refuse(ClientView client, params IReadOnlyList<string> members)
    {
        client.HasLostWatch |= client.WatchedMembers.Any(members.Contains);
        return Network.Refuse(Route.Outbound(client.Name, members));
    }

    /// <summary>Resets a client's connection to the member of a call.</summary>
    public void Reset(ClientView client, Exchange call)
    {
        Log(client.Name, $"the connection to {call.ServerName} is reset");
        Refuse(client, call.ServerName).Heal();
    }

    /// <summary>Injects a fault of a client's machine.</summary>
    /// <param name="kind">The fault.</param>
    /// <param name="client">The client.</param>
    /// <param name="outage">Starts the outage, after the fault has begun.</param>
    public Task StrikeAsync(Disturbances kind, ClientView client, Func<Task> outage)
    {
        calls.Expectations.CountFault();
        return new MachineFault(kind, client.Machine, Routes: [], calls.Times.Long).InjectAsync(world, outage);
    }

    /// <summary>Ends a silent outage: with a reset, with the late delivery of its messages, or not at all.</summary>
    public void EndSilence(ClientView client, ActiveFault silence, string site)
    {
        var staysHalfOpen =
            Allows(EtcdFaults.HalfOpen) && (!Allows(EtcdFaults.Disconnect) || OnceIn($"{site}.half-open", 2));
        EndSilence(client, silence, staysHalfOpen, !staysHalfOpen && servers.Variation.OnceIn($"{site}.late", 3));
    }

    /// <summary>Ends a silent outage in a given way. By default, the connections are reset.</summary>
    public void EndSilence(ClientView client, ActiveFault silence, bool staysHalfOpen, bool isLate)
    {
        if (staysHalfOpen)
        {
            Log(client.Name, "its connections stay half-open, which only keep-alive pings or timeouts detect");
            servers.Names.ToList().ForEach(member => world.Network.Strand(client.Name, member));
        }
        else if (!isLate)
        {
            Network.Reset(Route.Between(client.Name, servers.Names));
        }

        silence.Heal();
    }

    /// <summary>Compacts the history at a client's next revision, at a later revision, or after all changes.</summary>
    public async Task CompactAsync(ClientView client, string site)
    {
        calls.Expectations.CountFault();
        var first = Math.Max(client.HighestRevision, servers.CompactRevision) + 1;
        var unseen = (int)(servers.History.Revision - first + 1);
        var place = unseen > 0 ? servers.Variation.Below($"{site}.compacts-at", 4) : 0;
        if (place > 0)
        {
            await servers.CompactAsync(first + (place > 1 ? 0 : servers.Variation.Below($"{site}.revision", unseen)));
            return;
        }

        // A compaction keeps the events of its own revision.
        await servers.WriteIfSpaceAsync([new PutRequest(EtcdScript.OtherKey, Blob.Utf8("0"))]);
        await servers.CompactAsync(servers.History.Revision);
    }

    /// <summary>Runs one or more of the next steps, if any are left.</summary>
    /// <remarks>An aimed fault sometimes takes all steps, so that no later write hides its damage.</remarks>
    public Task WriteSomeAsync(string site) => WriteAsync(world.Aiming is { IsSampled: false }
        ? Choose($"{site}.writes", 1, 2, MaxSteps, int.MaxValue)
        : 1 + world.Fault($"{site}.writes", MaxSteps));

    /// <summary>Drops the remaining steps of a generated script, so that no later write hides any damage.</summary>
    public void EndScript() => Position = Data is null ? Position : steps.Count;

    /// <summary>Runs the next steps, after the steps that other faults have taken.</summary>
    public Task WriteAsync(int count)
    {
        _extraWrites ??= Data is null ? null : new ExtraWrites(this, Data);
        List<KvRequest[]> taken = [];
        for (var end = Position + Math.Min(count, StepsLeft); Position < end; Position++)
        {
            taken.Add(steps[Position]);
            taken.AddRange(_extraWrites?.After($"etcd.step{Position}") ?? []);
        }

        return _lastWrite = WriteAfterAsync(_lastWrite, taken);
    }

    private async Task WriteAfterAsync(Task previous, List<KvRequest[]> taken)
    {
        await previous;
        foreach (var writes in taken.Where(static step => step.Length > 0))
        {
            await servers.WriteIfSpaceAsync(writes);
        }
    }
}
