using System.CommandLine;
using System.Globalization;
using Vigil.Sim.Engine;
using Vigil.Sim.Strategies;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary>
/// <c>sim sweep</c>: runs one part (shard) of a sweep that is distributed over processes or machines.
/// </summary>
internal static class SweepCommand
{
    private static readonly Option<string> ShardOption = new("--shard")
    {
        Description = "The shard to run. For example, 2/16 is the second of 16 shards.",
        DefaultValueFactory = static _ => "1/1",
        HelpName = "i/n",
    };

    private static readonly Option<string> Out = new("--out", "-o")
    {
        Description = "The folder for the results. All shards of a sweep use the same folder.",
        Required = true,
        HelpName = "folder",
    };

    private static readonly Option<long> Executions = new("--executions", "-n")
    {
        Description = "The total number of executions of all shards.",
        DefaultValueFactory = static _ => 5000,
        HelpName = "count",
    };

    private static readonly Option<double> Checkpoint = new("--checkpoint")
    {
        Description = "The interval at which progress is saved, in seconds.",
        DefaultValueFactory = static _ => 10,
        HelpName = "seconds",
    };

    private static readonly Option<Strategy> By = new("--strategy")
    {
        HelpName = "strategy",
        Description = "The search strategy, as for the run command. The default is Random.",
    };

    public static Command Create()
    {
        var command = new Command(
            "sweep",
            "Runs one shard of a large search of Vigil's own simulation. Shards can run on different machines. Run the "
            + "same command again to continue a stopped shard, and use the merge command to combine the results.")
        {
            ShardOption, Out, Executions, SearchOptions.Seed, SearchOptions.Members, SearchOptions.Seconds,
            Checkpoint, By,
            SearchOptions.Mutant,
        };
        command.SetAction(Run);
        return command;
    }

    private static int Run(ParseResult parsed)
    {
        if (Shard.Parse(parsed.GetValue(ShardOption) ?? "") is not { } shard)
        {
            return SearchOptions.ReportError(
                $"--shard: '{parsed.GetValue(ShardOption)}' is not a shard; shards of 4 are 1/4, 2/4, 3/4 and 4/4.");
        }

        if (shard.Count > 1 && parsed.GetValue(SearchOptions.Seed) == Seeds.Fresh)
        {
            return SearchOptions.ReportError(
                "--seed: all shards of a sweep need the same seed, so it can't be fresh. Give each the same number.");
        }

        if (SearchOptions.ReadSeed(parsed) is not { } seed
            || SearchOptions.ReadMutant(parsed) is not { } mutant
            || SearchOptions.ReadMembers(parsed) is not { } members)
        {
            return ExitCodes.Unusable;
        }

        var (executions, seconds, checkpoint) =
            (parsed.GetValue(Executions), parsed.GetValue(SearchOptions.Seconds), parsed.GetValue(Checkpoint));
        if (executions < 1 || seconds < 0 || !(checkpoint is >= 0 and <= 86_400))
        {
            return SearchOptions.ReportError(
                "--executions must be at least 1. --seconds must be at least 0. --checkpoint must be from 0 to 86400.");
        }

        var plan = new SweepPlan(seed, executions, parsed.GetValue(By), mutant, BuildFingerprint.OfThisBuild())
        {
            Members = members,
        };
        Watchdog.ReproduceWith(one => one is { } known ? plan.SeedFor(ThisProgram.Anywhere, known) : FailureSeed.None);
        var limits = new SweepLimits(
            seconds > 0 ? TimeSpan.FromSeconds(seconds) : null, TimeSpan.FromSeconds(checkpoint));
        var folder = parsed.GetRequiredValue(Out);
        try
        {
            return Run(plan, shard, new SweepFolder(folder), folder, limits);
        }
        catch (SweepFormatException failure)
        {
            return SearchOptions.ReportError(failure.Message);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return SearchOptions.ReportError($"{folder} can't be used: {failure.Message}");
        }
    }

    private static int Run(SweepPlan plan, Shard shard, SweepFolder folder, string path, SweepLimits limits)
    {
        folder.Create();
        if (folder.LoadAnother(shard) is { } another && FindDifference(plan, shard, another) is { } difference)
        {
            return SearchOptions.ReportError(
                $"{path} contains another sweep: {difference}. Use a separate folder for each sweep.");
        }

        var part = folder.Load(shard);
        if (part is not null && FindDifference(plan, shard, part) is { } changed)
        {
            return SearchOptions.ReportError(
                $"{path} contains another sweep: {changed}. Use a separate folder for each sweep.");
        }

        if (part is { IsDone: true })
        {
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"Shard {shard} is already complete: {part.Executions:n0} executions, "
                + $"{part.Answer.BrokenCount:n0} violated a property."));
            return ExitCodes.Held;
        }

        using var held = folder.Lock(shard);
        if (held is null)
        {
            return SearchOptions.ReportError($"Another process runs shard {shard} in {path}.");
        }

        part ??= new ShardResult(plan, shard, new SweepTotals());
        var (isStopped, unshrunk) = SweepProcess.Run(part, folder, limits);
        SweepTables.Print(part.Answer, plan, path);
        if (!part.IsDone)
        {
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"Shard {shard} is partial: {part.Answer.Counts.Executions:n0} of {part.Executions:n0} executions are "
                + $"done. Run the same command to continue."));
        }

        Console.Write(
            unshrunk is null ? "" : $"The next execution violated a property, and is saved unshrunk: {unshrunk}\n");
        return isStopped ? ExitCodes.Stopped : part.Answer.BrokenCount > 0 ? ExitCodes.Broken : ExitCodes.Held;
    }

    private static string? FindDifference(SweepPlan plan, Shard shard, ShardResult there) =>
        there.Plan.DifferenceFrom(plan) is { } difference ? $"in {there.Shard.FileName} {difference}"
        : there.Shard.Count != shard.Count
        ? $"{there.Shard.FileName} is one of {there.Shard.Count} shards, not {shard.Count}"
        : null;
}
