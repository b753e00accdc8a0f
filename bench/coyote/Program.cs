using System.Globalization;
using Vigil.Bench.Programs;
using Vigil.Sim.Control;
using Vigil.Sim.RaceFinder;

namespace Vigil.Bench.Coyote;

/// <summary>
/// Runs both searches on the same programs in turn: schedules until the bug is found, and schedules per second.
/// </summary>
internal static class Program
{
    private const int MaxSchedules = 2_000;
    private const int SpeedSchedules = 5_000;
    private const int Seeds = 9;
    private const int Rounds = 3;

    private static async Task Main()
    {
        var tests = await ControlledTests.OpenAsync(PathOfPrograms(), Console.Error.WriteLine, lists: false);
        Console.WriteLine($"Schedules until the bug, the median of {Seeds} seeds; of {MaxSchedules:n0} at most.");
        Console.WriteLine();
        Console.WriteLine("| program | Coyote | Vigil |");
        Console.WriteLine("| --- | ---: | ---: |");
        foreach (var program in SmallPrograms.All)
        {
            var (coyote, vigil) = (new List<int?>(), new List<int?>());
            for (var seed = 1U; seed <= Seeds; seed++)
            {
                coyote.Add(CoyoteRun.Search(program, MaxSchedules, seed * MaxSchedules));
                var result = await tests.SearchAsync(
                    NameOf(program),
                    new() { Executions = MaxSchedules, Seed = seed * MaxSchedules, Escalates = false });
                vigil.Add(result.Failure is null ? null : result.Executions);
            }

            Console.WriteLine($"| {program.Method.Name} | {Median(coyote)} | {Median(vigil)} |");
        }

        await CompareSpeedAsync(tests);
    }

    /// <summary>
    /// The time includes the creation of Coyote's engine, but not the start of Vigil's process. The first round is
    /// not printed.
    /// </summary>
    private static async Task CompareSpeedAsync(ControlledTests tests)
    {
        for (var round = 0; round <= Rounds; round++)
        {
            var begin = TimeProvider.System.GetTimestamp();
            CoyoteRun.Search(SmallPrograms.Correct, SpeedSchedules, 1);
            var coyote = SpeedSchedules / TimeProvider.System.GetElapsedTime(begin).TotalSeconds;
            var vigil = (await tests.CompareAsync(NameOf(SmallPrograms.Correct), new() { Executions = SpeedSchedules }))
                .ExecutionsASecond;
            if (round > 0)
            {
                Console.WriteLine(string.Create(
                    CultureInfo.InvariantCulture,
                    $"{(round == 1 ? "\n" : "")}Schedules a second of a program that holds: Coyote {coyote:n0}, "
                    + $"Vigil {vigil:n0}, which is {vigil / coyote:0.0} times as many."));
            }
        }
    }

    /// <summary>The original assembly: Coyote has rewritten the copy next to this program.</summary>
    private static string PathOfPrograms()
    {
        var name = typeof(SmallPrograms).Assembly.GetName().Name;
        var build = Path.GetFileName(Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory));
        return Path.GetFullPath(Path.Combine(AppContext.BaseDirectory, "../..", $"{name}", build, $"{name}.dll"));
    }

    private static string NameOf(Func<Task> program) =>
        $"{program.Method.DeclaringType?.FullName}.{program.Method.Name}";

    private static string Median(List<int?> found)
    {
        var sorted = found.Order(Comparer<int?>.Create(static (one, other) =>
            (one ?? int.MaxValue).CompareTo(other ?? int.MaxValue))).ToList();
        return sorted[sorted.Count / 2] is { } median ? $"{median:n0}" : "not found";
    }
}
