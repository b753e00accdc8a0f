using System.Xml.Linq;
using Vigil.Sim.Engine;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary>Replays the seed of one of Vigil's own tests. Only the test has its generators, so the test runs.</summary>
internal static class TestSeedReplay
{
    private static readonly XNamespace Trx = "http://microsoft.com/schemas/VisualStudio/TeamTest/2010";

    /// <summary>Runs the test that a seed names, and prints its result.</summary>
    /// <param name="seed">The seed, without the qualifiers that are options.</param>
    /// <param name="number">Its number.</param>
    /// <param name="mutant">The seeded bug; empty for none.</param>
    /// <returns>The exit code.</returns>
    public static int Run(QualifiedSeed seed, ulong number, string mutant)
    {
        const string TestPrefix = $"{QualifiedSeed.Test}=";
        var others = seed.Qualifiers.Where(static one => !IsVariable(one)).ToList();
        if (others is not [var only] || !only.StartsWith(TestPrefix, StringComparison.Ordinal))
        {
            return SearchOptions.ReportError($"--seed: '{seed}' is not a seed. Copy the whole seed from the report.");
        }

        var test = only[TestPrefix.Length..];
        if (ThisProgram.Clone is not { } clone)
        {
            return SearchOptions.ReportError(
                $"--seed: the seed belongs to the test {test}, which is in Vigil's repository. "
                + "Run `dotnet run --project sim -- replay` with this seed in a clone.");
        }

        if (FindProject(clone, test) is not { } project)
        {
            return SearchOptions.ReportError($"--seed: no project in {clone.Root} has the test {test}.");
        }

        string[] variables = [.. seed.Qualifiers.Where(IsVariable)];
        var whole = QualifiedSeed.OfTest(test, number, mutant, variables);
        Console.Error.WriteLine($"Building and running the test {test} …");
        var (results, output) = RunTest(
            clone, project, test, [$"VIGIL_SIM_SEED={number}", $"VIGIL_SIM_MUTANT={mutant}", .. variables]);
        if (results.Find(static result => result.Attribute("outcome")?.Value != "Passed") is { } failed)
        {
            Console.WriteLine(failed.Descendants(Trx + "Message").FirstOrDefault()?.Value);
            return ExitCodes.Broken;
        }

        if (results is [])
        {
            Console.Error.WriteLine($"The test {test} gave no result. `dotnet test` printed:\n{output}");
            return ExitCodes.Diverged;
        }

        Console.WriteLine($"All properties passed in the test {test}.\n{FailureSections.Section("seed", $"{whole}")}");
        return ExitCodes.Held;
    }

    private static bool IsVariable(string qualifier) => qualifier.StartsWith("VIGIL_", StringComparison.Ordinal);

    /// <summary>The namespace of each test begins with the name of its project.</summary>
    private static string? FindProject(Clone clone, string test) => ((string[])["properties", "tests"])
        .Select(folder => Path.Combine(clone.Root, folder))
        .SelectMany(static folder => Directory.EnumerateFiles(folder, "*.csproj", SearchOption.AllDirectories))
        .Where(path => test.StartsWith($"{Path.GetFileNameWithoutExtension(path)}.", StringComparison.Ordinal))
        .MaxBy(static path => Path.GetFileName(path).Length);

    /// <summary>The exit code of <c>dotnet test</c> is the same for a failed build, and 0 if no test matches.</summary>
    private static (List<XElement> Results, string Output) RunTest(
        Clone clone, string project, string test, string[] variables)
    {
        var folder = Directory.CreateTempSubdirectory("vigil-replay-");
        try
        {
            var (_, output) = clone.Run(
            [
                "test", project, "--filter", $"FullyQualifiedName={test}",
                "--logger", "trx", "--results-directory", folder.FullName,
                .. variables.SelectMany(static variable => (string[])["-e", variable]),
            ]);
            var files = folder.GetFiles("*.trx").Select(static file => XDocument.Load(file.FullName));
            return ([.. files.SelectMany(static file => file.Descendants(Trx + "UnitTestResult"))], output);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
