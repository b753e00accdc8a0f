using System.Text.RegularExpressions;
using Vigil.Sim.Cli;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Mutants;

/// <summary><c>sim run --guided</c>, in a process of its own, since it loads instrumented assemblies.</summary>
[Trait("Category", "Slow")]
public sealed class GuidedSearchTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("vigil-guided-");

    [Fact]
    [Trait("Category", "Long")]
    public void The_number_of_workers_changes_neither_the_coverage_nor_the_corpus()
    {
        var (one, two) = (Search(workers: "1"), Search(workers: "2"));
        Assert.Equal(one, two);
        Assert.Matches(@",\S+:\d+:\d+:-?\d+\n", one.Corpus);

        (string Lines, string Corpus) Search(string workers)
        {
            // Two rounds: only the second varies inputs.
            var (code, output, _) = Run(
                "run", "--guided", "-n", "512", "--corpus", Write(""), "--keep", "kept", "--workers", workers);
            Assert.Equal(ExitCodes.Held, code);
            var kept = File.ReadAllText(Path.Combine(_folder.FullName, "kept"));
            return (output[..output.IndexOf("All properties passed", StringComparison.Ordinal)], kept);
        }
    }

    [Theory]
    [InlineData("RepeatAfterSync", "Server")]
    [InlineData("PrevKvKeepsNamespace", "Requests")]
    [Trait("Category", "Long")]
    public void A_finding_replays_from_its_file_without_the_instrumentation(string mutant, string suite)
    {
        var corpus = Write(string.Concat(Enumerable.Range(1, 1000).Select(seed => $"{suite},{seed}\n")));
        var (code, output, _) = Run("run", "--guided", "--mutant", mutant, "--corpus", corpus, "-n", "1000");
        Assert.Equal(ExitCodes.Broken, code);
        var file = Assert.Single(Directory.GetFiles(Path.Combine(_folder.FullName, "failures")));
        var (again, replayed, _) = Run("replay", file, "--exact");
        Assert.Equal(ExitCodes.Broken, again);
        Assert.Equal(Broken(output), Broken(replayed));

        static string Broken(string text) => Assert.Single(Regex.Matches(text, "(?m)^BROKEN .*")).Value;
    }

    [Fact]
    public void A_finding_names_its_input_and_the_lines_of_instrumented_code()
    {
        var corpus = Write(string.Concat(Enumerable.Range(1, 100).Select(seed => $"Client,{seed}\n")));
        var (_, output, _) = Run("run", "--guided", "--mutant", "MistakeCancel", "--corpus", corpus, "-n", "100");
        Assert.Matches(@"\(Requests\.cs:\d+\)", output);
        Assert.Matches(@"\ninput +Client,0x\w+", output);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void A_corpus_with_something_else_in_it_is_refused()
    {
        var (code, _, errors) = Run("run", "--guided", "--corpus", Write("# mine\r\nServer,0x1\r\nServers,0x1\r\n"));
        Assert.Equal(ExitCodes.Unusable, code);
        Assert.Contains("line 3 is not an input", errors, StringComparison.Ordinal);
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private string Write(string corpus)
    {
        var path = Path.Combine(_folder.FullName, "corpus");
        File.WriteAllText(path, corpus);
        return path;
    }

    private (int ExitCode, string Output, string Errors) Run(params string[] arguments) =>
        SimProcessRun.Of(arguments).WithWorkingDirectory(_folder.FullName).Run();
}
