using System.Text.Json;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary>Formats the results as a self-contained HTML page.</summary>
internal static class EtcdBugsPage
{
    /// <summary>Formats the page.</summary>
    /// <param name="rows">The results of the searches.</param>
    /// <param name="seeds">The number of searches per exhibit and strategy.</param>
    /// <param name="budget">The maximum number of executions per search.</param>
    /// <param name="folder">The directory with the exhibits' own pages.</param>
    public static string Write(IReadOnlyList<MutantRow> rows, int seeds, int budget, ResultFolder folder)
    {
        var data = new
        {
            seeds,
            budget,
            sum = MutantTable.Sum(rows),
            groups = KnownEtcdBugs.Groups.Select(group => new
            {
                name = group,
                rows = KnownEtcdBugs.In(group)
                    .Join(rows, bug => bug.Key, row => row.Key, (bug, row) => RowOf(bug, row, folder)),
            }),
            impossible = Impossible.All,
        };

        // The default encoder escapes everything that could close the script element around the data.
        return Read("etcd-bugs.html")
            .Replace("/*STYLE*/", Read("etcd-bugs.css"), StringComparison.Ordinal)
            .Replace("/*SCRIPT*/", Read("etcd-bugs.js"), StringComparison.Ordinal)
            .Replace("/*DATA*/", JsonSerializer.Serialize(data, ResultFolder.Json), StringComparison.Ordinal);
    }

    private static object RowOf(KnownBug bug, MutantRow row, ResultFolder folder) => new
    {
        bug.Key,
        bug.Title,
        bug.Issues,
        bug.Versions,
        bug.Story,
        bug.Record,
        mutant = bug.Mutant.Name,
        row.Strategy,
        row.Laws,
        guarantee = bug.Law.Guarantee,
        scope = ScopeWords.Of(bug.Mutant.SweepScope),
        executions = row.Finds.Select(find => find.IsFound ? find.Executions : (int?)null),
        row.Found,
        median = MutantTable.Count(row.Executions.Median),
        interval = $"{MutantTable.Count(row.Executions.Low)} to {MutantTable.Count(row.Executions.High)}",
        seconds = MutantTable.Seconds(row.Seconds.Median),
        worst = MutantTable.Seconds(row.Seconds.Worst),
        row.Shrunk?.Steps,
        row.Shrunk?.StoryLines,
        page = folder.HasPage(bug.Key) ? ResultFolder.PageOf(bug.Key) : null,
    };

    private static string Read(string name)
    {
        using var stream = typeof(EtcdBugsPage).Assembly.GetManifestResourceStream($"etcd-bugs/{name}")
            ?? throw new InvalidOperationException($"The HTML report resource {name} is missing from this build.");
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }
}
