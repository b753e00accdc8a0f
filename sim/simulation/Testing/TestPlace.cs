namespace Vigil.Sim.Testing;

/// <summary>The location of an unmodified test, by which other programs can run it again.</summary>
/// <param name="Assembly">The path of the test assembly.</param>
/// <param name="Name">The name of the test in the assembly, with the arguments of a theory.</param>
/// <param name="RacesIn">The package assemblies that are searched for data races.</param>
internal sealed record TestPlace(string Assembly, string Name, IReadOnlyList<string> RacesIn)
{
    /// <summary>Whether static fields are reset for each execution.</summary>
    public bool ResetsStatics { get; init; }
}
