using System.Globalization;
using Vigil.Sim.Control;
using Vigil.Sim.RaceFinder;

namespace Vigil.Sim.Cli;

/// <summary>Reports how many executions of a user's tests are identical in every process.</summary>
internal static class DeterminismTable
{
    /// <summary>Prints a Markdown table, one row for each test as soon as its result is known.</summary>
    /// <param name="tests">The names of the tests.</param>
    /// <param name="compare">Runs one test.</param>
    public static async Task<int> PrintAsync(IReadOnlyList<string> tests, Func<string, Task<SeedTraces>> compare)
    {
        Console.WriteLine("| test | same | same alone | executions per second | not controlled by the search |");
        Console.WriteLine("| --- | --- | --- | --- | --- |");
        var isSame = true;
        foreach (var name in tests)
        {
            SeedTraces traces;
            try
            {
                traces = await compare(name);
            }
            catch (ControlledTestException end)
            {
                isSame = false;
                Console.WriteLine($"| {name} | | | | UNFINISHED: {end.Message.ReplaceLineEndings(" ")} |");
                continue;
            }

            isSame &= traces.Same == traces.Executions;
            List<string> remarks = [.. traces.Uncontrolled];
            if (traces.Failure is { } failure)
            {
                remarks.Add($"BROKEN: {failure.ReplaceLineEndings(" ")}");
            }

            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"| {name} | {Share(traces.Same, traces)} | {Share(traces.SameAlone, traces)} | "
                + $"{traces.ExecutionsASecond:#,0.#} | {string.Join("; ", remarks)} |"));
        }

        Console.WriteLine();
        Console.WriteLine(
            "same: identical in a second process after the same seeds; same alone: also identical after other seeds.");
        return isSame ? ExitCodes.Held : ExitCodes.Diverged;
    }

    private static string Share(int same, SeedTraces of) =>
        ((double)same / of.Executions).ToString("0.0 %", CultureInfo.InvariantCulture);
}
