using Vigil.Sim.Control;
using Vigil.Sim.Control.Workers;
using Vigil.Sim.Harness.Reports;
using Vigil.Sim.Testing;
using Vigil.Sim.Testing.Hosting;

namespace Vigil.Sim.Cli.Tests;

/// <summary>Writes the commands that bring the failures of a search of tests back from their seeds.</summary>
/// <param name="Assembly">The path of the assembly.</param>
/// <param name="Options">The options of the search.</param>
/// <param name="RacesIn">The packages that are searched for data races.</param>
internal sealed record TestSeeds(string Assembly, ScheduleOptions Options, IReadOnlyList<string> RacesIn)
{
    /// <summary>The command for some executions of a test; null for none, as in an exhaustive search.</summary>
    public string? CommandFor(string test, SeedRange? seeds) => seeds is null ? null
        : $"{ThisProgram.Anywhere} replay {Shell.Quote(Path.GetFullPath(Assembly))} "
            + $"--filter {Shell.Quote(WordFor(test))} {SeedCommand.WordsFor(seeds.Last, seeds.First, Options.Strategy)}"
            + (Options.Escalates ? "" : " --no-escalation")
            + (Options.SwitchesAtLocks ? " --locks" : "")
            + (Options.FindsRaces ? " --races" : "")
            + string.Concat(RacesIn.Select(static name => $" --races-in {Shell.Quote(name)}"))
            + (Options.Faults == Faults.None ? "" : $" --faults {Shell.Quote($"{Options.Faults}".ToLowerInvariant())}")
            + (seeds.ResetsStatics ? " --reset-statics" : "");

    /// <summary>What such a command calls a test: its name, unless shells differ on the arguments in it.</summary>
    public static string WordFor(string test) => Shell.IsPortable(test) ? test : TestSettings.FileNameOf(test);
}
