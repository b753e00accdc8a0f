using Vigil.Sim.Engine;
using Vigil.Sim.Strategies;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Mutants;

/// <summary>A shrunk failure of a mutant, and the page that explains it.</summary>
internal sealed class Explained
{
    private Explained(PageData data) => Data = data;

    public PageData Data { get; }

    public StorePanels Store => Assert.IsType<StorePanels>(Data.Panels);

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

    /// <summary>Explains a schedule.</summary>
    /// <param name="schedule">The schedule to explain.</param>
    /// <param name="ranks">Whether to search for the decisive choice.</param>
    public static Explained Of(Schedule schedule, bool ranks = false) =>
        new(Explanation.Of(schedule, "vigil-sim replay some.schedule.json", ranks));

    /// <summary>Writes the page to a file.</summary>
    public TemporaryFile ToFile() => TemporaryFile.With(Page, ".html");
}
