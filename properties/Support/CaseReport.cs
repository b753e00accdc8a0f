using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;
using Vigil.Tests.Support;
using static Vigil.Sim.Engine.FailureSections;

namespace Vigil.Properties.Support;

/// <summary>Shrinks a failing execution of the running property, saves it, and writes its report.</summary>
internal static class CaseReport
{
    /// <summary>The command that runs only the saved execution, inside the test.</summary>
    public static string ReplayCommand => Property.CommandToReplay(LawAsserts.PathOf(FileName));

    private static PropertyRun Property => PropertyRun.Current;

    /// <summary>Each property has one file, which a later failure replaces.</summary>
    private static string FileName => $"{Property.Name}.schedule.json";

    /// <summary>Returns the report.</summary>
    /// <param name="found">The execution. Its setup counts only the check that has failed.</param>
    /// <param name="strategy">The strategy that has found it.</param>
    public static string Write(SuiteRun found, string strategy)
    {
        if (Property.Recorded is not null)
        {
            // A page or a smaller schedule would need further executions.
            return Head(FailureText.Violations(found), seed: "")
                + FailureText.Details(found, Schedule.Of(found.Setup, found.Choices, Property.Seed, strategy));
        }

        // FsCheck has already shrunk the case if the check is the property's own.
        var isOwnCheck = found.Setup.OwnChecks is not null;
        var isExpected = Property.ExpectedCheck is not null;
        var failure = found.IsRunaway ? found : found.Setup.Run(new SiteChooser(found.Choices));
        var failures = new SuiteFailures(Repository.Simulator, Save, Announce: static _ => { })
        {
            Shrinker = Property.Shrinks ? new() { KeepsInput = isOwnCheck, RetriesWithFault = true } : null,
        };
        var saved = failures.Report(failure, Property.Seed, strategy, Property.PrintedSeed);
        Property.ShrunkSize = saved.Run.Steps;
        var shrunk = $"from {Property.FirstFailure?.Size} steps to {saved.Run.Steps}";
        return Head(FailureText.Violations(saved.Run), Property.PrintedSeed.Text)
            + Section("strategy", strategy)
            + Section("input", failure.IsRunaway ? CSharpLiteral.Write(failure.Setup.Workload, indent: 0) : "")
            + Section("shrunk", Property.Shrinks ? shrunk : "")
            + FailureText.Details(saved.Run, saved.Schedule)
            + (saved.Path is { } path ? Commands(path) : "")
            + BySeed(Property.PrintedSeed.Command)
            + saved.Notes;

        string? Save(string name, string text) => isExpected ? null : LawAsserts.Save(FileName, text);

        string Commands(string path) =>
            (failure.IsRunaway ? "" : FailurePipeline.Describe("Writing the page", SavePage))
            + Section("replay", ReplayCommand)
            + (isOwnCheck ? "" : FailureText.TestCommand(path, Repository.Simulator));

        string SavePage()
        {
            var page = PageWriter.Write(Explanation.Of(saved.Schedule, ReplayCommand, ranksCauses: false));
            return Section("report", LawAsserts.Save($"{Property.Name}.html", page));
        }
    }
}
