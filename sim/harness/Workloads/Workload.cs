namespace Vigil.Sim.Harness;

/// <summary>The external inputs of an execution: the clients' scripts and the faults.</summary>
/// <param name="World">The environment.</param>
/// <param name="Clients">One script per client.</param>
/// <param name="Faults">The faults to inject, in order.</param>
internal sealed record Workload(
    WorldOptions World, IReadOnlyList<ClientScript> Clients, IReadOnlyList<FaultStep> Faults)
{
    /// <summary>The number of steps, including faults. Shrinking minimizes it.</summary>
    public int Size => Clients.Sum(client => client.Steps.Count) + Faults.Count;

    /// <summary>Returns the workload with each step of its scripts replaced.</summary>
    public Workload Select(Func<ScriptStep, ScriptStep> replace) =>
        this with { Clients = [.. Clients.Select(client => new ClientScript([.. client.Steps.Select(replace)]))] };

    /// <summary>Whether there are no faults and a single server responds without latency.</summary>
    /// <remarks>With preemption, a compaction can also wait for the scrub of another compaction.</remarks>
    internal bool IsCalm => World is { Members: 0, Latencies: <= 1, Preempts: false } && Faults.Count == 0;

    /// <summary>The longest pause of a watch's reader after a response.</summary>
    internal TimeSpan LongestRest => TimeSpan.FromMilliseconds(
        Clients.SelectMany(client => client.Steps).Concat(Faults.Select(fault => fault.Request))
            .Select(RestMsOf).DefaultIfEmpty().Max());

    /// <summary>The pause of a step's reader after a response, in milliseconds; 0 if it has none.</summary>
    internal static int RestMsOf(ScriptStep? step) => step switch
    {
        WatchStep watch => watch.RestMs,
        StreamStep stream => stream.Watches[0].RestMs,
        _ => 0,
    };
}

/// <summary>The script of one client.</summary>
/// <param name="Steps">
/// The steps. Each waits for the previous one, except for <see cref="WorldOptions.OverlappingSteps"/>. Watches run
/// concurrently.
/// </param>
internal sealed record ClientScript(IReadOnlyList<ScriptStep> Steps);
