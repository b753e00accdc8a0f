namespace Vigil.Sim.Cli;

/// <summary>The result of one execution of a small program.</summary>
/// <param name="Failure">The failure; null when there is none.</param>
/// <param name="Steps">The number of steps.</param>
/// <param name="Class">The equivalence class of its interleaving.</param>
internal readonly record struct ProgramResult(string? Failure, int Steps, ulong Class);
