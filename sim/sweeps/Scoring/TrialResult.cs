using System.Text.Json.Serialization;

namespace Vigil.Sim.Sweeps;

/// <summary>The result of testing a mutant.</summary>
internal enum TrialVerdict
{
    /// <summary>A law was broken, or an execution did not finish.</summary>
    Killed,

    /// <summary>All laws held until the budget was spent.</summary>
    Survived,

    /// <summary>No seed reached the mutated code.</summary>
    NotReached,
}

/// <summary>The result of testing one mutant, with the details.</summary>
/// <param name="Id">The number of the mutant in the build.</param>
/// <param name="Key">The key of the mutant, which is stable across builds.</param>
/// <param name="Verdict">The result.</param>
/// <param name="Laws">The laws that the detecting execution broke; empty for none.</param>
/// <param name="Message">What happened instead of the first law's guarantee; null when no law was broken.</param>
/// <param name="Setup">The name of the suite that detected it; null for none.</param>
/// <param name="Strategy">The strategy that detected it; null for none.</param>
/// <param name="Seed">The seed of the detecting execution; 0 for none.</param>
/// <param name="Executions">The number of executions.</param>
/// <param name="CpuSeconds">The CPU time in seconds, or the elapsed time if no worker reported it.</param>
internal sealed record TrialResult(
    int Id,
    string Key,
    TrialVerdict Verdict,
    IReadOnlyList<string> Laws,
    string? Message,
    string? Setup,
    string? Strategy,
    ulong Seed,
    int Executions,
    double CpuSeconds)
{
    /// <summary>The shrunk story of the detection; empty when there is none.</summary>
    public IReadOnlyList<string> Story { get; init; } = [];

    /// <summary>The unit test that detected it; empty when none did, and null when they were not run.</summary>
    public string? UnitTest { get; init; }

    /// <summary>Whether a unit test detected what the simulation did not.</summary>
    [JsonIgnore]
    public bool IsKilledByUnitTest => UnitTest is { Length: > 0 };

    /// <summary>Used in place of a law: an execution did not finish, and its process was killed.</summary>
    public const string Watchdog = "the watchdog";

    /// <summary>Used in place of a law: the process crashed.</summary>
    public const string Crash = "a crash";

    /// <summary>Used in place of a law: an execution exceeded the memory limit.</summary>
    public const string Memory = "memory";

    /// <summary>Creates the result of a mutant that ended its process.</summary>
    public static TrialResult Ended(int id, string key, string how, int executions, double seconds) =>
        new(id, key, TrialVerdict.Killed, [how], null, null, null, 0, executions, seconds);
}
