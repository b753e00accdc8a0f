using System.Globalization;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Engine;

/// <summary>Counts the faults that an execution or a search has injected, and notes what had no effect.</summary>
internal sealed record FaultTally
{
    /// <summary>The name under which a TCP send that arrives in two parts is counted.</summary>
    public const string Split = nameof(Split);

    /// <summary>The injected faults by kind.</summary>
    public MarkCounts Injected { get; } = new();

    /// <summary>The restarts by a restart policy, by machine.</summary>
    public MarkCounts Restarts { get; } = new();

    /// <summary>The faults of each call of <see cref="SimWorld.Disturb"/>, by the call's description.</summary>
    public MarkCounts Disturbances { get; } = new();

    /// <summary>For each machine name that a fault has used, how often such a machine was started.</summary>
    public MarkCounts Names { get; } = new();

    /// <summary>What the test must do in some execution. A mark's name is the advice if it never does.</summary>
    public MarkCounts Expected { get; } = new();

    /// <summary>What a pass leaves open, such as a slow recovery.</summary>
    public MarkCounts Advice { get; } = new();

    /// <summary>What a check has left out, each with the reason.</summary>
    public MarkCounts LeftOut { get; } = new();

    /// <summary>The situations that an execution records.</summary>
    public ExecutionSituations Situations { get; } = new();

    /// <summary>The situations of the executions that were added.</summary>
    public SituationTally SituationTotals { get; } = new();

    /// <summary>Whether a disturbance has injected a fault. Split data doesn't count.</summary>
    public bool HasInjected => Injected.All.Count > (Injected[Split] > 0 ? 1 : 0);

    /// <summary>Why the result says less than the test's author expects; null if all faults had an effect.</summary>
    public string? Gap => Names.Missing.ToList() is [_, ..] unknown
        ? $"no machine is named {string.Join(" or ", unknown.Select(static name => $"\"{name}\""))}; correct the name"
        : Disturbances.Missing.FirstOrDefault() is { } idle
        ? $"{idle} never injected a fault; await it while a machine runs, and give network faults two ends"
        : Expected.Missing.FirstOrDefault() ?? SituationTotals.Shortfall;

    /// <summary>The failure message of a test that has a <see cref="Gap"/>.</summary>
    public static string Unchecked(string gap) => $"The test checked too little: {gap.TrimEnd('.')}.";

    /// <summary>Adds the counts of an execution.</summary>
    public void Add(FaultTally other)
    {
        Injected.Add(other.Injected);
        Restarts.Add(other.Restarts);
        Disturbances.Add(other.Disturbances);
        Names.Add(other.Names);
        Expected.Add(other.Expected);
        Advice.Add(other.Advice);
        SituationTotals.Add(other.Situations);
        LeftOut.Add(other.LeftOut);
    }

    /// <summary>Describes the counts, in clauses for a result line.</summary>
    public IEnumerable<string> Describe()
    {
        if (Disturbances.All.Count > 0)
        {
            yield return $"injected {(Injected.All.Count == 0 ? "nothing" : Join(Injected, "{1:n0} {0}"))}";
        }

        if (SituationTotals.Describe() is { } situations)
        {
            yield return situations;
        }

        if (LeftOut.All.Count > 0)
        {
            yield return $"left out: {string.Join("; ", LeftOut.All.Keys)}";
        }

        if (Restarts.All.Count > 0)
        {
            yield return $"restarts by policy: {Join(Restarts, "{0} ({1:n0})")}";
        }
    }

    private static string Join(MarkCounts counts, string format) => string.Join(
        ", ", counts.All.Select(count => string.Format(CultureInfo.InvariantCulture, format, count.Key, count.Value)));
}
