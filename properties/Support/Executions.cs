using FsCheck;
using FsCheck.Fluent;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;
using Vigil.Tests.Support;
using static Vigil.Sim.Engine.FailureSections;

namespace Vigil.Properties.Support;

/// <summary>The executions of a <see cref="Case"/>, one for each schedule.</summary>
internal sealed class Executions(Case test, IReadOnlyList<SuiteRun> runs)
{
    /// <summary>The maximum number of executions that shrink the schedule, after FsCheck has shrunk the case.</summary>
    private const int ShrinkExecutions = 300;

    private IEnumerable<ExecutionReport> Reports => runs.Select(static run => run.Report).OfType<ExecutionReport>();

    /// <summary>Whether any of them reached a coverage point.</summary>
    public bool Reached(CoveragePoint point) => Reports.Any(report => report.Coverage[point] > 0);

    /// <summary>Whether the history of any of them matches.</summary>
    public bool Any(Func<ExecutionHistory, bool> match) => Reports.Any(report => match(report.History));

    /// <summary>Holds if the oracle finds no law broken.</summary>
    public Property KeepAllLaws() =>
        FailAtFirst(runs.SelectMany(static run => run.Findings.Select(finding => new Failure(run, finding))));

    /// <summary>While FsCheck shrinks, a smaller case only counts if the same check fails.</summary>
    private Property FailAtFirst(IEnumerable<Failure> failures)
    {
        var property = PropertyRun.Current;
        var only = property.FirstFailure?.Check ?? property.ExpectedCheck;
        if (failures.FirstOrDefault(failure => only is null || failure.Finding.Law == only) is not { } found)
        {
            return true.ToProperty();
        }

        if (property.ExpectedCheck is null)
        {
            property.DescribeFailure = () => Describe(found, property);
        }

        property.NoteFailure(found.Finding.Law, test.Workload.Size, $"{found.Finding}");
        return false.Label($"{found.Finding}");
    }

    /// <summary>Shrinks the schedule of the smallest case, saves it with its page, and writes the report.</summary>
    private string Describe(Failure found, PropertyRun property)
    {
        var setup = found.Run.Setup with { Laws = [found.Finding.Law] };
        var failure = found.Run.IsRunaway ? found.Run : setup.Run(new SiteChooser(found.Run.Choices));
        var failures = new SuiteFailures(Repository.Simulator, Save, Announce: static _ => { })
        {
            Shrinker = property.Shrinks ? FailureShrinker.Within(ShrinkExecutions) with { KeepsInput = true } : null,
        };
        var saved = failures.Report(failure, property.Seed, $"{test.Strategy}", property.PrintedSeed);
        var replay = FailureText.CommandFor($"{saved.Path}", Repository.Simulator);
        var shrunk = $"from {property.FirstFailure?.Size} steps to {test.Workload.Size}";
        return Head(FailureText.Violations(saved.Run), property.PrintedSeed.Text)
            + Section("strategy", $"{test.Strategy}")
            + Section("input", failure.IsRunaway ? $"{test}" : "")
            + Section("shrunk", property.Shrinks ? shrunk : "")
            + FailureText.Details(saved.Run, saved.Schedule)
            + (failure.IsRunaway ? "" : FailurePipeline.Describe("Writing the page", SavePage))
            + Section("replay", replay)
            + BySeed(property.PrintedSeed.Command)
            + saved.Notes;

        string SavePage()
        {
            var page = PageWriter.Write(Explanation.Of(saved.Schedule, replay, ranksCauses: false));
            return Section("report", LawAsserts.Save($"{property.Name}.html", page));
        }

        // Each property has one file, which a later failure replaces.
        string Save(string name, string text) => LawAsserts.Save($"{property.Name}.schedule.json", text);
    }

    /// <summary>A violation in an execution.</summary>
    /// <param name="Run">The execution.</param>
    /// <param name="Finding">The violation.</param>
    private sealed record Failure(SuiteRun Run, Finding Finding);
}
