namespace Vigil.Sim.RaceFinder;

/// <summary>The executions that bring a failure back: its own, after those that it depends on.</summary>
/// <param name="First">The seed of the first.</param>
/// <param name="Last">The seed of the last.</param>
/// <param name="ResetsStatics">Whether each began with fresh static fields.</param>
internal sealed record SeedRange(ulong First, ulong Last, bool ResetsStatics);
