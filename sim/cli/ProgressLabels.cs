namespace Vigil.Sim.Cli;

/// <summary>The words of a progress line, such as "500 of 1,000 executions, 3 violated a property".</summary>
/// <param name="Unit">The plural of what is counted, such as "executions".</param>
/// <param name="AfterHitCount">Follows the number of hits, such as "violated a property".</param>
/// <param name="WithoutHits">Replaces the number of hits while it is 0.</param>
internal sealed record ProgressLabels(string Unit, string AfterHitCount, string WithoutHits);
