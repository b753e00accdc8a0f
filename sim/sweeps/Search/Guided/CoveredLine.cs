using Vigil.Sim.Harness;

namespace Vigil.Sim.Sweeps;

/// <summary>A line of <c>impl</c> at which a statement begins.</summary>
/// <param name="File">The path of its file in the repository.</param>
/// <param name="Member">The name of its method or property.</param>
/// <param name="Number">Its number.</param>
/// <param name="IsReached">Whether a search has reached one of its statements.</param>
internal sealed record CoveredLine(string File, string Member, int Number, bool IsReached)
{
    /// <summary>The folder of its project.</summary>
    public string Project => File[..File.IndexOf('/', "impl/".Length)];

    /// <summary>All lines outside the folders <c>Hosting</c>, in order.</summary>
    public static IReadOnlyList<CoveredLine> Of(BranchCoverage coverage) =>
    [
        .. Branches.All
            .SelectMany((branch, id) =>
                branch.Lines.Select(line => new CoveredLine(branch.File, branch.Member, line, coverage.Has(id))))
            .GroupBy(static line => (line.File, line.Number))
            .Select(static alike => alike.First() with { IsReached = alike.Any(static line => line.IsReached) })
            .OrderBy(static line => line.File, StringComparer.Ordinal).ThenBy(static line => line.Number),
    ];
}
