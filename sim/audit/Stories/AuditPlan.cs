using System.Text.Json.Serialization;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Audit;

/// <summary>The scripts and faults of one round. The result also depends on timing.</summary>
/// <param name="Members">The number of members; at least 1.</param>
/// <param name="Clients">The clients' scripts.</param>
/// <param name="Faults">The faults, which occur concurrently with the scripts.</param>
internal sealed record AuditPlan(
    int Members, IReadOnlyList<AuditClient> Clients, IReadOnlyList<AuditFault> Faults)
{
    /// <summary>The settings with which members are started.</summary>
    public IReadOnlyDictionary<Setting, int> Settings { get; init; } = new SortedDictionary<Setting, int>();

    /// <summary>The time limit for the clients in seconds, after which they only finish their current step.</summary>
    public int SecondsMax { get; init; } = 60;

    /// <summary>
    /// Whether the faults occur in turn, with an acknowledged write after each. The clients then repeat their scripts
    /// until the last fault has ended, regardless of <see cref="SecondsMax"/>.
    /// </summary>
    public bool IsSoak { get; init; }

    /// <summary>The story's origin or subject; may be empty.</summary>
    public string Title { get; init; } = "";

    /// <summary>The law that it broke; empty for none.</summary>
    public string Law { get; init; } = "";

    /// <summary>The server that broke the law, with its version.</summary>
    public string FoundOn { get; init; } = "";

    /// <summary>The number of steps and faults. Shrinking minimizes it.</summary>
    [JsonIgnore]
    public int Size => Clients.Sum(client => client.Steps.Count) + Faults.Count;
}

/// <summary>The script of one client.</summary>
/// <param name="Steps">The steps. Each one waits for the previous one, except that watches run concurrently.</param>
internal sealed record AuditClient(IReadOnlyList<AuditStep> Steps)
{
    /// <summary>
    /// The member that it connects to first: an index, or <see cref="AuditFault.Leader"/> or
    /// <see cref="AuditFault.Follower"/> as of the start of the round.
    /// </summary>
    public int First { get; init; }

    /// <summary>Whether it requires a leader, so that members without one refuse its requests immediately.</summary>
    public bool RequiresLeader { get; init; }

    /// <summary>Whether its watches share watches on the server.</summary>
    public bool MergesWatches { get; init; }

    /// <summary>Whether it never connects to another member.</summary>
    public bool KnowsOne { get; init; }

    /// <summary>Whether it waits until each new watch is created or refused before it continues.</summary>
    public bool AwaitsWatches { get; init; }
}

/// <summary>One step, which may be repeated.</summary>
/// <param name="Do">The step to execute.</param>
internal sealed record AuditStep(ScriptStep Do)
{
    /// <summary>The number of repetitions; at least 1.</summary>
    public int Times { get; init; } = 1;

    /// <summary>The maximum number of concurrent repetitions; at least 1.</summary>
    public int AtOnce { get; init; } = 1;

    /// <summary>The pause after each repetition, in milliseconds.</summary>
    public int PauseMs { get; init; }
}
