namespace Vigil.Replica;

/// <summary>Why a write doesn't fit in memory.</summary>
/// <param name="IsFull">Whether the data is the cause, and not the writes in progress.</param>
/// <param name="Message">The cause and the remedy.</param>
internal sealed record MemoryShortage(bool IsFull, string Message)
{
    /// <summary>Whether the write fits as soon as the values in memory have been written to their files.</summary>
    public bool EndsWithFlush { get; init; }
}
