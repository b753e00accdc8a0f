namespace Vigil.Sim.RaceFinder;

/// <summary>Describes the known differences between a simulated and an ordinary run that can fail a test.</summary>
internal static class SimulationLimits
{
    /// <summary>The test watches files.</summary>
    public const string FileWatcher = "A FileSystemWatcher reports no changes in the simulation.";

    /// <summary>The scheduler advanced the clock while work was ready.</summary>
    public const string ClockJump = "The simulation advanced the clock to the next timer during a long busy loop.";

    /// <summary>The test has a single schedule, so only the environment can differ.</summary>
    public const string Environment =
        "Nothing in the test runs concurrently, so it depends on real time or on something else that is simulated.";

    private const string FileTimes = "File times are real, and the simulated clock is up to a minute ahead of them.";
    private const string ElapsedTime = "Computation takes no virtual time.";

    private static readonly string[] FileTimeMembers = ["LastWriteTime", "CreationTime", "LastAccessTime"];

    /// <summary>The limit that an access in the user's code may meet; null for none.</summary>
    public static string? Of(SharedUse use)
    {
        if (!use.IsOwn || use.IsExact)
        {
            return null;
        }

        if (use.Name.StartsWith("Stopwatch.", StringComparison.Ordinal))
        {
            return ElapsedTime;
        }

        return FileTimeMembers.Any(member => use.Name.Contains(member, StringComparison.Ordinal)) ? FileTimes : null;
    }
}
