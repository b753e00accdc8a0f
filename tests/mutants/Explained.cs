using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Strategies;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Mutants;

/// <summary>A shrunk failure of a mutant, and the page that explains it.</summary>
internal sealed class Explained
{
    private const string Command = "vigil-sim replay some.schedule.json";

    private Explained(PageData data) => Data = data;

    public PageData Data { get; }

    public StorePanels Store => Assert.Single(Data.Panels.OfType<StorePanels>());

    public NodePanels Nodes => Assert.Single(Data.Panels.OfType<NodePanels>());

    public string Page => PageWriter.Write(Data);

    /// <summary>The default workloads of one server, with a mutant.</summary>
    public static Setup OnServer(string mutant) =>
        new(SuiteCatalog.Server) { Mutant = DeliberateBugs.Activate(mutant, SuiteCatalog.Server) };

    /// <summary>The schedule of the first failure in which a mutant breaks a law.</summary>
    public static Schedule Find(string mutant, string law)
    {
        var result = SuiteSearch.Of(OnServer(mutant) with { Laws = [law] }, 2000).Run();
        var failure = result.Failure ?? throw new InvalidOperationException($"{law} did not notice {mutant}.");
        var smallest = FailureShrinker.Within(2000).Shrink(failure).Smallest;
        return Schedule.Of(smallest, result.Seed, nameof(Strategy.Random));
    }

    /// <summary>The stored schedule of a seeded bug, or what a search finds in its place.</summary>
    public static Schedule Stored(string name) => StoredSchedule.Reproduce(Schedule.Read(
        File.ReadAllText(Path.Combine(Repository.Root, "sim", "mutants", "schedules", $"{name}.schedule.json"))));

    /// <summary>The model checker's counterexample for a seeded bug, and its report.</summary>
    public static (Schedule Schedule, string Report) FindCounterexample(string name, string bug)
    {
        using var enabled = ActiveMutant.SwitchOn(bug);
        var scope = StateSuite.FindScope(name)!;
        var found = scope.CreateSpace().Search(new()).Counterexample;

        Assert.True(found is not null, $"The scope {name} does not find {bug}.");
        var pipeline = new SuiteFailures("vigil-sim", Save: static (file, _) => file, Announce: static _ => { });
        return pipeline.Report(scope, found, new ActiveMutant(bug));
    }

    /// <summary>Explains a schedule, and checks the moment and the state of each step of its printed trace.</summary>
    public static Explained WithCheckedSteps(Schedule schedule)
    {
        var run = schedule.Run(keepsTrace: true);
        var data = Explanation.Of(schedule, run, Command);
        var (trace, story, moments) = (run.Trace, data.Story, data.Moments);
        var omitted = data.LeftOut == 0 ? 0 : trace.Count - story.Count;
        Assert.Equal(Enumerable.Range(omitted + 1, trace.Count - omitted), story.Select(static line => line.Number));
        Assert.Equal(story.Select(static line => line.Moment).Distinct().Order(), story.Select(line => line.Moment));
        Assert.All(story, line =>
        {
            Assert.Equal(line.Number, moments[line.Moment].Step);
            Assert.Contains(line.What.TrimEnd(' ', '…'), trace[line.Number - 1].Text, StringComparison.Ordinal);
            Assert.Contains(data.Lanes, lane => lane.Name == moments[line.Moment].Lane);
        });
        Assert.Equal(run.Holds, data.Target < 0);
        Assert.True(
            run.Holds || (moments[data.Target].Step is > 0 and var step && trace[step - 1].IsMarked),
            "The violation is at no marked step.");
        StateBesideSteps.Check(data);
        return new Explained(data);
    }

    /// <summary>Explains a schedule.</summary>
    /// <param name="schedule">The schedule to explain.</param>
    /// <param name="ranks">Whether to search for the decisive choice.</param>
    public static Explained Of(Schedule schedule, bool ranks = false) =>
        new(Explanation.Of(schedule, Command, ranks));

    /// <summary>Writes the page to a file.</summary>
    public TemporaryFile ToFile() => TemporaryFile.With(Page, ".html");
}
