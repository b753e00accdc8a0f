namespace Vigil.Sim.Engine;

/// <summary>The limits of shrinking, and its progress callback.</summary>
internal sealed record ShrinkLimits
{
    /// <summary>The maximum number of executions.</summary>
    public int MaxExecutions { get; init; } = 20_000;

    /// <summary>
    /// Called after each execution; true stops shrinking with the best result so far. Null for never.
    /// </summary>
    public Func<bool>? IsOver { get; init; }

    /// <summary>Aborts shrinking with an <see cref="OperationCanceledException"/>.</summary>
    public CancellationToken Stop { get; init; }

    /// <summary>Called after each execution; null for none.</summary>
    public Action? OnExecution { get; init; }
}
