namespace Vigil.Sim.Engine;

/// <summary>What a search learns from an execution that aims faults. It doesn't keep the execution alive.</summary>
/// <param name="Faults">The names of the faults.</param>
/// <param name="Calls">The calls before the first fault: their counts, and a bit for each possible fault.</param>
/// <param name="HasHit">Whether the aimed fault has begun.</param>
internal sealed record RecordedCalls(
    IReadOnlyList<string> Faults, IReadOnlyDictionary<string, (int Count, ulong Faults)> Calls, bool HasHit);
