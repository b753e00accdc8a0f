namespace Vigil.Sim.Engine;

/// <summary>The location of an unmodified test, by which other programs can run it again.</summary>
/// <param name="Assembly">The path of the test assembly.</param>
/// <param name="Name">The name of the test in the assembly, with the arguments of a theory.</param>
/// <param name="RacesIn">The package assemblies that are searched for data races.</param>
internal sealed record TestPlace(string Assembly, string Name, IReadOnlyList<string> RacesIn)
{
    /// <summary>Whether static fields are reset for each execution.</summary>
    public bool ResetsStatics { get; init; }

    /// <summary>Whether the search escalated, which instruments the test's projects and its packages.</summary>
    public bool Escalates { get; init; }

    /// <summary>The path of a .runsettings file; null for none.</summary>
    public string? Settings { get; init; }

    /// <summary>Whether it must be the first execution of its process.</summary>
    public bool IsFirst { get; init; }

    /// <summary>Whether GUIDs differ each time that the schedule is run.</summary>
    public bool HasUniqueGuids { get; init; }

    /// <summary>The wall clock at the beginning; null for that of the simulation.</summary>
    public DateTimeOffset? Start { get; init; }

    /// <summary>The number of choices up to and including the one that decides the failure; 0 if unknown.</summary>
    public int DecidedAfter { get; init; }
}
