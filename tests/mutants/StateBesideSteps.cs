using System.Text.RegularExpressions;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Sweeps;
using Xunit;

namespace Vigil.Tests.Mutants;

/// <summary>Compares what the steps of a page say with the state that the page shows beside them.</summary>
internal static partial class StateBesideSteps
{
    public static void Check(PageData page)
    {
        var nodes = page.Panels.OfType<NodePanels>().SelectMany(panel => panel.Changes).ToList();
        var rows = page.Panels.OfType<RowPanels>().SelectMany(panel => panel.Changes).ToList();
        var writes = page.Panels.OfType<StorePanels>().SelectMany(panel => panel.Revisions).ToList();
        Assert.All(page.Story, line =>
        {
            var text = $"{line.Who}: {line.What}";
            if (Leads().Match(text) is { Success: true, Groups: var leads })
            {
                var state = StateOf(leads["member"].Value);
                Assert.Equal(("leader", leads["term"].Value), (state?.Role, $"{state?.Term}"));
            }

            if (GoesDown().Match(text) is { Success: true, Groups: var down })
            {
                Assert.Equal("down", StateOf(down["member"].Value)?.Role);
            }

            // A write that has been answered is in the state, unless the step is still in progress.
            var isOver = !page.Moments.Skip(line.End + 1).Any(moment => moment.Step == line.Number);
            if (Written().Match(text) is { Success: true, Groups: var written } && isOver)
            {
                var revisions = rows.Where(one => one.Moment <= line.End && one.Row.Name == StateRow.Revision)
                    .GroupBy(one => one.Row.Owner).Select(values => long.Parse(values.Last().Row.Value ?? "0"))
                    .Concat(writes.Where(write => write.Moment <= line.End).Select(write => write.Revision));
                Assert.InRange(revisions.DefaultIfEmpty().Max(), long.Parse(written["revision"].Value), long.MaxValue);
            }

            NodeState? StateOf(string member) =>
                nodes.LastOrDefault(change => change.Moment <= line.End && change.State.Name == member)?.State;
        });
    }

    [GeneratedRegex(@"^(?<member>member-\d+): leads in term (?<term>\d+)")]
    private static partial Regex Leads();

    [GeneratedRegex(@"(?<member>member-\d+)(: FAULT is killed| [a-z ]+, to restart after)")]
    private static partial Regex GoesDown();

    [GeneratedRegex(@"has written revision (?<revision>\d+)|^client \d+: put .* ok at (revision )?(?<revision>\d+)")]
    private static partial Regex Written();
}
