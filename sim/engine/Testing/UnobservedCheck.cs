namespace Vigil.Sim.Engine;

/// <summary>Finds the executions of one search that may have failed tasks which nothing awaited.</summary>
/// <remarks>
/// A task may have become unreachable only because its process ended. The caller must therefore repeat a suspect
/// execution, and collect while its objects are alive: a task that is unreachable even then could not be awaited.
/// </remarks>
internal sealed class UnobservedCheck
{
    private readonly MarkCounts _suspects = new();

    /// <summary>Runs the garbage collection that must precede <see cref="IsSuspect"/>, if it is needed.</summary>
    public static void Prepare(IEnumerable<TestReport> batch)
    {
        if (batch.Any(static report => report is { Findings.HasThrown: true, Broken: null }))
        {
            Findings.Collect();
        }
    }

    /// <summary>Whether a failure is an unobserved exception.</summary>
    public static bool IsUnobserved(string? key) =>
        key?.StartsWith(Broken.Unobserved, StringComparison.Ordinal) == true;

    /// <summary>Whether an execution that has passed is worth repeating.</summary>
    /// <remarks>
    /// A kill leaves the same pending tasks in most executions, and each repetition takes garbage collections. Such
    /// tasks count only the first, second, fourth and eighth time, and so on.
    /// </remarks>
    public bool IsSuspect(TestReport report)
    {
        if (report.Findings.UnobservedException is not null)
        {
            return true;
        }

        var suspects = report.Findings.Suspects;
        _suspects.Add(suspects, 1);
        return suspects.Length > 0 && long.IsPow2(_suspects[suspects]);
    }
}
