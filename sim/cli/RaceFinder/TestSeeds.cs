using Vigil.Sim.Control;
using Vigil.Sim.Engine;
using Vigil.Sim.RaceFinder;
using Vigil.Sim.Strategies;

namespace Vigil.Sim.Cli;

/// <summary>Writes the commands that bring the failures of a search of tests back from their seeds.</summary>
/// <param name="Tests">The assembly.</param>
/// <param name="Options">The options of the search.</param>
internal sealed record TestSeeds(ControlledTests Tests, ScheduleOptions Options)
{
    /// <summary>The command for some executions of a test; null for none, as in an exhaustive search.</summary>
    public string? CommandFor(string test, SeedRange? seeds) => seeds is null ? null
        : $"{ThisProgram.Anywhere} replay {Shell.Quote(Tests.AssemblyPath)} "
            + $"--filter {Shell.Quote(WordFor(test))} --seed {Seeds.Format(seeds.Last)}"
            + (seeds.First == seeds.Last ? "" : $" --from {Seeds.Format(seeds.First)}")
            + (Options.Strategy == Strategy.Random ? "" : $" --strategy {Options.Strategy}")
            + (Tests.Settings is { } settings ? $" --settings {Shell.Quote(settings)}" : "")
            + (Options.Escalates ? "" : " --no-escalation")
            + (Options.SwitchesAtLocks ? " --locks" : "")
            + (Options.FindsRaces ? " --races" : "")
            + string.Concat(Tests.RacesIn.Select(static name => $" --races-in {Shell.Quote(name)}"))
            + (Options.Faults == Faults.None ? "" : $" --faults {Shell.Quote($"{Options.Faults}".ToLowerInvariant())}")
            + (seeds.ResetsStatics ? " --reset-statics" : "");

    /// <summary>What such a command calls a test: its name, unless shells differ on the arguments in it.</summary>
    public static string WordFor(string test) => Shell.IsPortable(test) ? test : TestSettings.FileNameOf(test);
}
