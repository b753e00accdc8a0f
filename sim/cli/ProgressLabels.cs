namespace Vigil.Sim.Cli;

/// <summary>The words that a progress display uses.</summary>
/// <param name="Things">The items that are counted.</param>
/// <param name="Some">The text for a number of hits.</param>
/// <param name="None">The text when there are no hits.</param>
internal sealed record ProgressLabels(string Things, string Some, string None);
