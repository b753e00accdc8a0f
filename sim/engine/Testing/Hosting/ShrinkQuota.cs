namespace Vigil.Sim.Engine;

/// <summary>Limits how many failures a test process shrinks, because one bug usually fails many tests.</summary>
internal static class ShrinkQuota
{
    private const int MaxFailures = 3;

    private static int s_failures;

    /// <summary>The section of a report whose failure was not shrunk.</summary>
    public static string Note { get; } = FailureSections.Section(
        "note", $"A test run shrinks only its first {MaxFailures} failures. To shrink this one, run its test alone.");

    /// <summary>Whether the next failure is to be shrunk.</summary>
    public static bool HasRoom => Volatile.Read(ref s_failures) < MaxFailures;

    /// <summary>Counts a failure, and returns whether it is to be shrunk.</summary>
    public static bool Take() => Interlocked.Increment(ref s_failures) <= MaxFailures;
}
