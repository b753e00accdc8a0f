using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>The reason why a run failed. The message is only formatted if the search ends with it.</summary>
internal sealed class ModelRunFailure
{
    /// <summary>The revision that the run had reached.</summary>
    public required long Revision { get; init; }

    /// <summary>The index of the operation that does not fit; −1 when the failure concerns a hole.</summary>
    public int Operation { get; init; } = -1;

    /// <summary>The model's response; null when the model was not run.</summary>
    public Response? Expected { get; init; }

    /// <summary>What is wrong, when it is more than a different response.</summary>
    public string? Reason { get; init; }

    /// <summary>The keys that suffice to explain the failure; null when any key may be involved.</summary>
    public IReadOnlyList<Blob>? Keys { get; init; }

    /// <summary>The guess that ran out of candidates; null when the failure has another reason.</summary>
    public WriterGuess? Exhausted { get; init; }
}
