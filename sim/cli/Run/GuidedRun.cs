using System.CommandLine;
using System.Globalization;
using Vigil.Sim.Engine;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary><c>sim run --guided</c>: searches all suites, steered by the branches that they reach.</summary>
internal static class GuidedRun
{
    private const string Name = "Guided";

    public static readonly Option<bool> Guided = new("--guided")
    {
        Description = "Use coverage-guided fuzzing, which mutates the inputs that reach rare branches. It tests "
            + "servers, clusters, Raft, the WAL, the client and the services.",
    };

    public static readonly Option<string[]> Corpus = new("--corpus")
    {
        Description = "With --guided: start from the inputs in these files instead of the built-in corpus.",
        HelpName = "file",
        AllowMultipleArgumentsPerToken = true,
    };

    public static readonly Option<string> Keep = new("--keep")
    {
        Description = "With --guided: write a minimized corpus with the same coverage to this file.",
        HelpName = "file",
    };

    /// <summary>Runs the search.</summary>
    /// <param name="parsed">The command line.</param>
    /// <param name="loop">The first seed, the limits and the workers.</param>
    /// <param name="isVerbose">Whether to list the lines that were not reached.</param>
    /// <returns>The exit code.</returns>
    public static int Run(ParseResult parsed, SearchLoop loop, bool isVerbose)
    {
        var (name, files) = (parsed.GetValue(SearchOptions.Mutant) ?? "", parsed.GetValue(Corpus) ?? []);
        var keep = parsed.GetValue(Keep);
        if (keep is not null && !Directory.Exists(Path.GetDirectoryName(Path.GetFullPath(keep))))
        {
            return SearchOptions.ReportError($"--keep: the folder of {keep} does not exist.");
        }

        if (Read(files) is not { } corpus)
        {
            return ExitCodes.Unusable;
        }

        var search = new GuidedSearch(corpus);
        var result = Progress.Show(
            loop.Executions,
            onProgress => GuidedSweep.Run(search, loop with { OnProgress = done => onProgress(done, 0) }, name));
        var executions = result.Executions.Values.Sum();
        var isKept = keep is null
            || FailureFiles.Replace(keep, string.Concat(search.Coverage.Corpus().Select(static input => $"{input}\n")));
        if (result.Failure is var (input, failure))
        {
            var again = $"{ThisProgram.Anywhere} run --guided --seed 0x{loop.Seed:x} -n {executions}"
                + (name.Length > 0 ? $" --mutant {name}" : "")
                + string.Concat(files.Select(static file => $" --corpus {Shell.Quote(Path.GetFullPath(file))}"));
            var exitCode = FailureFiles.Print(
                executions, failures => failures.Report(failure, loop.Seed, Name, new FailureSeed(Text: "", again)));
            Console.Write(FailureSections.Section("input", $"{input}"));
            return exitCode;
        }

        Print(result, CoveredLine.Of(search.Coverage), isVerbose);
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"All properties passed in {executions:n0} executions ({Name}, from seed 0x{loop.Seed:x}), "
            + $"{result.Elapsed.TotalSeconds:n1} s. {Math.Min(executions, corpus.Count):n0} were from the corpus."));
        return isKept ? ExitCodes.Held : ExitCodes.Unusable;
    }

    private static List<Input>? Read(string[] files)
    {
        List<Input> corpus = files.Length == 0 ? [.. GuidedSweep.StoredCorpus()] : [];
        foreach (var file in files)
        {
            try
            {
                corpus.AddRange(Input.ParseAll(File.ReadAllText(file)));
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or FormatException)
            {
                SearchOptions.ReportError($"--corpus: {file} can't be used: {failure.Message}");
                return null;
            }
        }

        return corpus;
    }

    private static void Print(GuidedResult result, IReadOnlyList<CoveredLine> lines, bool isVerbose)
    {
        var listed = lines.Where(line => isVerbose && !line.IsReached);
        foreach (var member in listed.GroupBy(static line => $"{line.File} {line.Member}", static line => line.Number))
        {
            Console.WriteLine($"unreached {member.Key} {string.Join(',', member)}");
        }

        var suites = SuiteCatalog.All.Where(result.Executions.ContainsKey)
            .Select(suite => $"{suite} {result.Executions[suite]}");
        Console.WriteLine($"Executions: {string.Join(", ", suites)}.");
        Console.WriteLine("Line coverage, excluding Hosting:");
        foreach (var project in lines.GroupBy(static line => line.Project))
        {
            var (reached, all) = (project.Count(static line => line.IsReached), project.Count());
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"  {project.Key,-13} {100.0 * reached / all,5:0.0} %  {reached,5:n0} of {all:n0}"));
        }
    }
}
