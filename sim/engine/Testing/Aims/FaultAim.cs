namespace Vigil.Sim.Engine;

/// <summary>The faults that a search plans for one execution of a test that aims faults at calls.</summary>
internal sealed record FaultAim
{
    /// <summary>An execution without faults, which records the calls.</summary>
    public static FaultAim Recording { get; } = new();

    /// <summary>An execution with a random combination of faults.</summary>
    public static FaultAim Sample { get; } = new() { IsSampled = true };

    /// <summary>Whether the faults are a random combination.</summary>
    public bool IsSampled { get; private init; }

    /// <summary>The call at which the fault begins; null for no aimed fault.</summary>
    public string? Call { get; init; }

    /// <summary>The index of the fault in <see cref="FaultAiming.Faults"/>.</summary>
    public int Fault { get; init; }

    /// <summary>The number of the call among the calls of its name, from 1.</summary>
    public int Occurrence { get; init; }

    /// <summary>How often the fault has met such a call in earlier executions.</summary>
    public int Round { get; init; }
}
