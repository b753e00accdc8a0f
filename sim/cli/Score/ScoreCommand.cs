using System.CommandLine;
using System.Globalization;
using Vigil.Sim.Engine;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary>
/// <c>sim score</c>: computes a mutation score, the share of generated source changes that the simulation detects.
/// </summary>
internal static class ScoreCommand
{
    private static readonly Option<string[]> Project = new("--project")
    {
        Description = "Test only the mutants in these projects: core, raft, storage, server, embedded, client.",
        AllowMultipleArgumentsPerToken = true,
        HelpName = "name",
    };

    private static readonly Option<string> ShardOption = new("--shard")
    {
        Description = "The shard to run. For example, 2/16 is the second of 16 shards. Give each shard its own --out "
            + "folder, and combine the folders with --merge.",
        DefaultValueFactory = static _ => "1/1",
        HelpName = "i/n",
    };

    private static readonly Option<string> Out = new("--out", "-o")
    {
        Description = "The folder for the results. Existing results for the same source code are reused.",
        DefaultValueFactory = static _ => "score",
        HelpName = "folder",
    };

    private static readonly Option<int> Executions = new("--executions", "-n")
    {
        Description = "The maximum number of executions per mutant. An execution of a slow suite, such as Clusters, "
            + "counts up to four times.",
        DefaultValueFactory = static _ => 2000,
        HelpName = "count",
    };

    private static readonly Option<bool> NoUnitTests = new("--no-unit-tests")
    {
        Description = "Do not run the unit tests on the mutants that the simulation misses.",
    };

    private static readonly Option<int> Workers = new("--workers")
    {
        Description = "The number of worker processes. The default is one per core.",
        DefaultValueFactory = static _ => Environment.ProcessorCount,
        HelpName = "count",
    };

    private static readonly Option<int> Shrink = new("--shrink-seconds")
    {
        Description = "The CPU time for shrinking the failure of a mutant, in seconds. 0 skips shrinking. Failures of "
            + "concurrency mutants are never shrunk.",
        DefaultValueFactory = static _ => 1,
    };

    private static readonly Option<int> Hang = new("--hang-seconds")
    {
        Description = "The CPU time after which an execution counts as hung, in seconds.",
        DefaultValueFactory = static _ => 30,
    };

    private static readonly Option<int> Sample = new("--sample")
    {
        Description = "Test a random sample of this many mutants, selected by --seed. The default, 0, tests all "
            + "mutants.",
        HelpName = "count",
    };

    private static readonly Option<string[]> Only = new("--mutant")
    {
        Description = "Test only the mutants with these keys, even if they already have results. The file mutants.json "
            + "lists the keys.",
        AllowMultipleArgumentsPerToken = true,
        HelpName = "key",
    };

    private static readonly Option<string[]> Merge = new("--merge")
    {
        Description = "Also include the results in these folders, which must come from the same source code.",
        AllowMultipleArgumentsPerToken = true,
        HelpName = "folder",
    };

    private static readonly Option<bool> Held = new("--published")
    {
        Description = "Exit with code 1 if the score is significantly lower than the score in "
            + "sim/mutants/compiler/published.txt.",
    };

    private static readonly Option<bool> KeepBuild = new("--no-build")
    {
        Description = "Reuse the build in the --out folder, if there is one.",
    };

    private static readonly Option<bool> OnlyConcurrency = new("--concurrency")
    {
        Description = "Test only the concurrency mutants, which change locks and wake-ups.",
    };

    public static Command Create()
    {
        var command = new Command(
            "score",
            "Runs mutation testing on Vigil's source code. Reports which of the automatic changes (mutants) the "
            + "simulation detects. Run this command in the repository.")
        {
            Project, ShardOption, Out, Executions, Workers, Shrink, Hang, Sample, SearchOptions.Seed, Only,
            Merge, KeepBuild, Held, NoUnitTests, OnlyConcurrency,
        };
        command.SetAction((parsed, _) => RunAsync(parsed));
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed)
    {
        if (Shard.Parse(parsed.GetValue(ShardOption) ?? "") is not { } shard)
        {
            return SearchOptions.ReportError(
                $"--shard: '{parsed.GetValue(ShardOption)}' is not a shard; shards of 4 are 1/4, 2/4, 3/4 and 4/4.");
        }

        if (SearchOptions.ReadSeed(parsed) is not { } seed)
        {
            return ExitCodes.Unusable;
        }

        var limits = new ScoreLimits(
            parsed.GetValue(Executions), parsed.GetValue(Workers),
            parsed.GetValue(Shrink), TimeSpan.FromSeconds(parsed.GetValue(Hang)));
        if (limits is not { Executions: >= 1, Workers: >= 1 and <= ThreadWorkers.MaxCount }
            || limits.ShrinkSeconds < 0 || limits.Timeout < TimeSpan.FromSeconds(1) || parsed.GetValue(Sample) < 0)
        {
            return SearchOptions.ReportError(
                "--executions, --workers and --hang-seconds must be at least 1. "
                + "--sample and --shrink-seconds must be at least 0.");
        }

        if (ScoreBuild.FindRoot(Environment.CurrentDirectory) is not { } root)
        {
            return SearchOptions.ReportError(
                "score mutates Vigil's sources: run it in the repository.");
        }

        var path = Path.GetFullPath(parsed.GetValue(Out) ?? "");
        try
        {
            return await RunAsync(parsed, root, path, shard, seed, limits);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or InvalidDataException
            or InvalidOperationException)
        {
            return SearchOptions.ReportError(failure.Message);
        }
    }

    private static async Task<int> RunAsync(
        ParseResult parsed, string root, string path, Shard shard, ulong seed, ScoreLimits limits)
    {
        var folder = new ScoreFolder(path);
        if (!parsed.GetValue(KeepBuild) || !File.Exists(folder.Program))
        {
            ScoreBuild.Make(root, folder, Step);
        }

        var catalog = folder.ReadCatalog();
        if (Select(parsed, catalog, seed) is not { } chosen)
        {
            return ExitCodes.Unusable;
        }

        var fingerprint = folder.Fingerprint;
        var results = folder.ReadResults(folder.Results);
        foreach (var other in parsed.GetValue(Merge) ?? [])
        {
            foreach (var (id, result) in folder.ReadResults(Path.Combine(other, Path.GetFileName(folder.Results))))
            {
                results[id] = result;
            }
        }

        Termination.Kept = $"The results so far are in {folder.Results}. Run the same command to continue.";
        var run = new ScoreRun(folder, path, limits);
        var isForced = (parsed.GetValue(Only) ?? []).Length > 0;
        var ofShard = chosen.Where((_, place) => place % shard.Count == shard.Index - 1).ToList();
        var waiting = ofShard.FindAll(mutant => isForced || !results.ContainsKey(mutant.Id));
        var simulated = waiting.FindAll(static mutant => !mutant.IsConcurrency);
        if (simulated.Count > 0)
        {
            await run.ExploreAsync(Step);
        }

        var threadTests = simulated.Count < waiting.Count
            ? await ThreadSafetyTests.OpenAsync(root, folder, limits, Step)
            : null;
        Step($"{waiting.Count:n0} of {chosen.Count:n0} mutants remain to be tested");
        var (done, survived) = (0, 0);
        var watch = TimeProvider.System.GetTimestamp();
        var words = new ProgressLabels("mutants", "detected", "none detected so far");
        // The progress bar is only drawn while its work runs on the drawing thread.
        Progress.Show(waiting.Count, words, onProgress =>
        {
            run.TryAsync(simulated, OnResult).GetAwaiter().GetResult();
            threadTests?.TryAsync([.. waiting.Except(simulated)], OnResult).GetAwaiter().GetResult();
            return done;

            void OnResult(TrialResult result)
            {
                Save(result);
                survived += result.Verdict == TrialVerdict.Survived ? 1 : 0;
                onProgress(++done, done - survived);
            }
        });
        var equivalents = Equivalents.Read(root);
        if (!parsed.GetValue(NoUnitTests))
        {
            var left = ofShard.FindAll(mutant => !mutant.IsConcurrency && equivalents.ReasonOf(mutant) is null
                && results[mutant.Id] is { Verdict: not TrialVerdict.Killed, UnitTest: null });
            new UnitTests(root, folder, limits, Step).Try(left, NoteUnitTest);
        }

        var table = new ScoreTable(chosen, results, equivalents);
        Console.Write(table.Write());
        if (isForced)
        {
            foreach (var mutant in chosen.Where(mutant => results.ContainsKey(mutant.Id)))
            {
                Console.WriteLine(ScoreTable.Describe(mutant, results[mutant.Id]));
                foreach (var line in results[mutant.Id].Story)
                {
                    Console.WriteLine($"    {line}");
                }
            }
        }

        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{done:n0} mutants tested in {TimeProvider.System.GetElapsedTime(watch).TotalMinutes:n1} minutes by "
            + $"{limits.Workers} processes; at most {limits.Executions:n0} executions each."));
        Termination.WriteFile(Path.Combine(path, "score.md"), table.Write());
        Termination.WriteFile(
            Path.Combine(path, "score.html"), ScorePage.Write(chosen, results, equivalents, root));
        Console.WriteLine($"For details, see {Path.Combine(path, "score.md")} and score.html.");
        return parsed.GetValue(Held) ? Hold(table.Of(null), PublishedScore.Read(root)) : ExitCodes.Held;

        void NoteUnitTest(SourceMutant mutant, string test) => Save(results[mutant.Id] with { UnitTest = test });

        void Save(TrialResult result)
        {
            results[result.Id] = result;
            Termination.Shield(() => File.AppendAllLines(folder.Results, [ScoreFolder.LineOf(fingerprint, result)]));
        }
    }

    private static List<SourceMutant>? Select(ParseResult parsed, IReadOnlyList<SourceMutant> catalog, ulong seed)
    {
        var projects = parsed.GetValue(Project) ?? [];
        var known = catalog.Select(mutant => mutant.ShortProject).ToHashSet();
        if (Array.Find(projects, project => !known.Contains(project)) is { } unknown)
        {
            SearchOptions.ReportError(
                $"--project: there is no '{unknown}'. Choose one of: "
                + $"{string.Join(", ", known.Order(StringComparer.Ordinal))}.");
            return null;
        }

        var keys = parsed.GetValue(Only) ?? [];
        if (Array.Find(keys, key => catalog.All(mutant => mutant.Key != key)) is { } missing)
        {
            SearchOptions.ReportError($"--mutant: no mutant has the key '{missing}'; mutants.json lists them.");
            return null;
        }

        var chosen = catalog
            .Where(mutant => projects.Length == 0 || projects.Contains(mutant.ShortProject))
            .Where(mutant => mutant.IsConcurrency || !parsed.GetValue(OnlyConcurrency))
            .Where(mutant => keys.Length == 0 || keys.Contains(mutant.Key));
        var sample = parsed.GetValue(Sample);
        return sample == 0
            ? [.. chosen]
            : [.. chosen.OrderBy(mutant => StepId.Mix(seed, mutant.Hash)).Take(sample)];
    }

    private static int Hold(ScoreTable.Counts counts, PublishedScore published)
    {
        var reached = counts.Killed + counts.Survived;
        var least = published.LeastOf(reached);
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{counts.Killed:n0} of {reached:n0} reached mutants were found; at least {least:n0} are expected "
            + $"(published: {published.Killed:n0} of {published.Reached:n0})."));
        return counts.Killed >= least ? ExitCodes.Held : ExitCodes.Broken;
    }

    private static void Step(string what) => Console.Error.WriteLine(what + " …");
}
