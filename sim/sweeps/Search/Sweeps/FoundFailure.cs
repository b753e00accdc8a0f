namespace Vigil.Sim.Sweeps;

/// <summary>A saved execution that broke a law.</summary>
/// <param name="Seed">Its seed.</param>
/// <param name="Law">The violated law.</param>
/// <param name="Message">What happened instead, after shrinking.</param>
/// <param name="Schedule">The name of its schedule file in the same directory.</param>
internal sealed record FoundFailure(ulong Seed, string Law, string Message, string Schedule);
