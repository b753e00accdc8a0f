using Vigil.Sim.Harness.Reports;
using Vigil.Tests.Support;
using Xunit;
using Xunit.Abstractions;

namespace Vigil.Tests.Mutants;

/// <summary>
/// Replays past failures: those of deliberate faults must still be found from their schedules, and real
/// bugs must stay fixed.
/// </summary>
public sealed class CorpusTests(ITestOutputHelper output)
{
    public static TheoryData<string> Schedules => [.. Names];

    public static TheoryData<string> Fixed => [.. Names.Where(static name => Read(name).Mutant.Length == 0)];

    private static IEnumerable<string> Names => Directory.GetFiles(Folder, "*.schedule.json")
        .Select(static path => Path.GetFileName(path)).Order(StringComparer.Ordinal);

    private static string Folder => Path.Combine(Repository.Root, "properties", "Corpus", "schedules");

    [Theory]
    [MemberData(nameof(Schedules))]
    public void Past_bugs_stay_fixed_and_mutants_are_found_again(string name)
    {
        var schedule = Read(name);
        Check(name, schedule.Mutant.Length > 0 ? ReplayResult.Of(schedule) : ReplayResult.Of(schedule, 20));
    }

    [Theory]
    [MemberData(nameof(Fixed))]
    [Trait("Category", "Long")]
    public void Past_bugs_stay_fixed_in_other_orders(string name) => Check(name, ReplayResult.Of(Read(name)));

    private static Schedule Read(string name) => Schedule.Read(File.ReadAllText(Path.Combine(Folder, name)));

    private void Check(string name, ReplayResult found)
    {
        output.WriteLine($"{name}: {found.Kind} in execution {found.Executions}");
        Assert.True(
            found.Report.Holds == (found.Schedule.Mutant.Length == 0),
            FailureText.Write(found.Report, found.Schedule, found.Report.Workload.Size, null));
    }
}
