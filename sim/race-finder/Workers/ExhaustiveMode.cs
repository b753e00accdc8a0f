namespace Vigil.Sim.RaceFinder;

/// <summary>Which schedules of a test an exhaustive search runs.</summary>
internal enum ExhaustiveMode
{
    /// <summary>None: the request is not for an exhaustive search.</summary>
    None,

    /// <summary>One of each equivalence class, until one fails.</summary>
    Classes,

    /// <summary>One of each equivalence class, without stopping at failures.</summary>
    ClassesToTheEnd,

    /// <summary>Every schedule, without stopping at failures.</summary>
    AllToTheEnd,
}
