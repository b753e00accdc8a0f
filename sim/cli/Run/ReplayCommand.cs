using System.CommandLine;
using Vigil.Cli;
using Vigil.Sim.Engine;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary>
/// <c>sim replay</c>: replays a recorded execution choice by choice, or searches for it in a different build; or runs
/// the execution of a seed.
/// </summary>
internal static class ReplayCommand
{
    private static readonly Argument<string?> PathArgument = new("file")
    {
        Description = "The schedule file of the failure. With --seed, give the test assembly instead, or omit the "
            + "argument to replay Vigil's own simulation.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Option<string> Seed = new("--seed")
    {
        Description = "The seed as the report prints it, such as 0x2a:suite=Server. Use the same build. A plain number "
            + "also needs the options of the original search.",
    };

    private static readonly Option<string> From = new("--from")
    {
        Description = "The first seed of the original search. Use this option if the execution depends on earlier "
            + "executions, which then run first.",
        HelpName = "seed",
    };

    private static readonly Option<bool> AsTest = new("--test")
    {
        Description = "For a failure of Vigil's own simulation: print a C# test that reproduces the failure, instead "
            + "of replaying it.",
    };

    private static readonly Option<bool> Debug = new("--debug")
    {
        Description = "Wait for a debugger to attach. Break at the response that violates the property, or, in your "
            + "own test, at the first step that causes the failure.",
    };

    private static readonly Option<int?> Step = new("--step")
    {
        Description = "With --debug, for Vigil's own simulation: break at this step of the trace instead.",
        HelpName = "number",
    };

    /// <summary>The options that a <see cref="QualifiedSeed"/> can contain.</summary>
    public static Option[] Qualifiers => [From, RunCommand.By, .. SetupOptions.All];

    public static Command Create()
    {
        var command = new Command(
            "replay",
            "Replays a failure from its schedule file or its seed. If the build has changed since the file was "
            + "recorded, the command searches for the same failure. Exits with code 1 if the failure is reproduced, 0 "
            + "if it is gone, and 3 if the result is unknown.")
        {
            PathArgument, HangReport.StepSeconds,
        };
        Option[] ofFile = [RecordedSchedule.Exact, AsTest, Debug, Step];
        Option[] ofSeed = [Seed, From, RunCommand.By];
        var ofVigil = SetupOptions.All;
        Option[] ofTests =
        [
            RunTests.Filter, RunTests.ShrinkSeconds, RunTests.NoEscalation, RunTests.Locks, RunTests.Races,
            RunTests.RacesIn, RunTests.Faults, RunTests.ResetStatics, RunTests.Settings,
        ];
        Add("With a schedule file", ofFile);
        Add("By seed", ofSeed);
        Add("By seed, without an assembly", ofVigil);
        Add("By seed, with a test assembly", ofTests);
        command.Excludes(AsTest, "has no effect with --test.", RecordedSchedule.Exact, Debug);
        command.Needs(Debug, "only has an effect with --debug.", Step);
        command.Excludes(Seed, "is for a schedule file, and has no effect with --seed.", ofFile);
        command.Needs(Seed, "only has an effect with --seed.", [.. ofSeed, .. ofVigil, .. ofTests]);
        command.Needs(PathArgument, "applies only to your own tests. Specify a test assembly.", ofTests);
        command.Excludes(PathArgument, RunCommand.ForVigil, ofVigil);
        command.Validators.Add(static result =>
        {
            if (result.GetResult(Seed) is null && result.GetResult(PathArgument) is not { Tokens.Count: > 0 })
            {
                result.AddError("replay needs a schedule file, or --seed.");
            }

            var hasAssembly = result.GetResult(Seed) is not null && result.GetResult(PathArgument)?.Tokens.Count > 0;
            if (hasAssembly && result.GetResult(HangReport.StepSeconds) is { Implicit: false })
            {
                result.AddError($"{HangReport.StepSeconds.Name} {RunCommand.ForVigil}");
            }
        });
        command.SetAction(async (parsed, stop) =>
        {
            if (parsed.GetResult(Seed) is not null || parsed.GetValue(PathArgument) is not { } path)
            {
                return await RunSeedAsync(parsed, stop);
            }

            if (parsed.GetValue(AsTest))
            {
                return PrintTest(path);
            }

            ConsoleNotes.KeepOnlyInTraces();
            var (debugs, step) = (parsed.GetValue(Debug), parsed.GetValue(Step));
            if (!RecordedTest.IsIn(path))
            {
                return RecordedSchedule.Run(path, parsed, found => debugs
                    ? DebugReplay.Run(found.Schedule, step, () => Print(path, found), stop)
                    : Print(path, found));
            }

            var mode = debugs ? ReplayMode.Debugs : ReplayMode.Plain;
            return step is null
                ? await RecordedTest.RunAsync(path, mode, RecordedTest.Print, stop)
                : SearchOptions.ReportError(
                    $"--step applies only to Vigil's own simulation, but {path} is from a test. Omit --step.");
        });
        return command;

        void Add(string heading, Option[] options)
        {
            Array.ForEach(options, command.Options.Add);
            HelpPage.Group(command, heading, [.. options.Select(static option => option.Name)]);
        }
    }

    private static async Task<int> RunSeedAsync(ParseResult parsed, CancellationToken stop)
    {
        var given = QualifiedSeed.Parse(parsed.GetValue(Seed) ?? "");
        if (SearchOptions.ReadSeed(Seed, given.Number) is not { } seed
            || SearchOptions.ReadSeed(From, parsed.GetValue(From) ?? given.Number) is not { } first)
        {
            return ExitCodes.Unusable;
        }

        if (given.Qualifiers.Count > 0)
        {
            return RunTest(parsed, given, seed);
        }

        var earlier = unchecked(seed - first);
        if (earlier >= int.MaxValue)
        {
            return SearchOptions.ReportError("--from must be at most --seed, and less than 2,147,483,647 below it.");
        }

        var (count, strategy) = ((int)earlier + 1, parsed.GetValue(RunCommand.By));
        if (parsed.GetValue(PathArgument) is { } assembly)
        {
            return await RunTests.RepeatAsync(assembly, parsed, first, count, strategy, stop);
        }

        if (SetupOptions.Read(parsed, strategy) is not { } setup)
        {
            return ExitCodes.Unusable;
        }

        var search = new SuiteSearch(setup, new SearchLoop(strategy, first, count, TimeProvider.System));
        return HangReport.Watch(parsed, () => RunLast(search), search);
    }

    private static int RunTest(ParseResult parsed, QualifiedSeed given, ulong seed)
    {
        var unused = Qualifiers.Except([SearchOptions.Mutant])
            .FirstOrDefault(option => parsed.GetResult(option) is { Implicit: false })?.Name;
        if ((parsed.GetValue(PathArgument) ?? unused) is { } word)
        {
            return SearchOptions.ReportError($"{word} has no effect on the seed {given}. Omit it.");
        }

        return SetupOptions.ReadMutant(parsed) is { } mutant
            ? TestSeedReplay.Run(given, seed, mutant)
            : ExitCodes.Unusable;
    }

    /// <summary>Only the last execution counts, because a shard of a sweep continues after failures.</summary>
    private static int RunLast(SuiteSearch search)
    {
        var result = Progress.Show(search.Loop.Executions, onProgress =>
        {
            var loop = search.Loop with { OnProgress = done => onProgress(done, 0) };
            return (search with { Loop = loop }).RunWhile(static (_, _) => true);
        });
        if (result.Failure is { } failure)
        {
            return SearchRun.Report(search, failure, result.Seed, result.Executions);
        }

        Console.WriteLine(
            $"All properties passed in one execution of Vigil's suite {search.Setup.Suite} ({search.Loop.Strategy}).");
        Console.Write(FailureSections.Section("seed", search.SeedFor(ThisProgram.Anywhere, result.Seed).Text));
        Console.WriteLine("If your report has another seed, pass all of it, or run the report's `by seed` command.");
        return ExitCodes.Held;
    }

    private static int PrintTest(string path)
    {
        if (RecordedSchedule.Read(path) is not { } schedule)
        {
            return ExitCodes.Unusable;
        }

        if (!RecordedSchedule.CanCheck(path, schedule))
        {
            return ExitCodes.Diverged;
        }

        Console.Write(TestCode.Write(schedule));
        return ExitCodes.Held;
    }

    private static int Print(string path, ReplayResult found)
    {
        Console.Write(RecordedSchedule.Describe(path, found));
        if (found.Report.Holds)
        {
            Console.Write(found.Kind == ReplayResultKind.Gone ? "" : "All properties passed.\n");
            return ExitCodes.Held;
        }

        var again = found.Kind == ReplayResultKind.Exact ? path : FailureFiles.Save(found.Schedule);
        Console.Write(FailureText.Write(found.Report, found.Schedule, found.Report.Steps, again, ThisProgram.Anywhere));
        return ExitCodes.Broken;
    }
}
