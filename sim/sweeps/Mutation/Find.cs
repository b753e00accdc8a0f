namespace Vigil.Sim.Sweeps;

/// <summary>The result of one search.</summary>
/// <param name="Executions">The number of executions needed; the budget when nothing was found.</param>
/// <param name="Law">The law that detected the bug; empty when none did.</param>
internal sealed record Find(int Executions, string Law)
{
    /// <summary>The number of steps in the shrunk workload; 0 when it was not shrunk.</summary>
    public int Steps { get; init; }

    /// <summary>The number of lines in its story.</summary>
    public int StoryLines { get; init; }

    /// <summary>The number of choices in the shrunk execution.</summary>
    public int Choices { get; init; }

    /// <summary>The number of executions that shrinking took.</summary>
    public int ShrinkExecutions { get; init; }

    /// <summary>Whether a law detected the bug.</summary>
    public bool IsFound => Law.Length > 0;
}
