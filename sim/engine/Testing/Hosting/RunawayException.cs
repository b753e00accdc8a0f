namespace Vigil.Sim.Engine;

/// <summary>Thrown when an execution has exceeded its <see cref="ExecutionLimits"/>.</summary>
/// <remarks>Such an execution is neither repeated nor shrunk, because each repetition would take as long.</remarks>
/// <param name="message">Names the step and the limit.</param>
/// <param name="choices">The choices that led to the step.</param>
/// <param name="seed">The seed of the execution; null for a replay, and while a failure is shrunk.</param>
internal sealed class RunawayException(string message, IReadOnlyList<Choice> choices, ulong? seed) : Exception(message)
{
    /// <summary>The choices that led to the step.</summary>
    public IReadOnlyList<Choice> Choices => choices;

    /// <summary>The seed of the execution; null for a replay, and while a failure is shrunk.</summary>
    public ulong? Seed => seed;

    /// <summary>Whether a step is still allocating, so that only the end of the process can stop it.</summary>
    public bool KeepsAllocating { get; init; }
}
