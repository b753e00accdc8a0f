using Vigil.Cli;
using Vigil.Sim.Sweeps;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Cli;

/// <summary>
/// A signal ends a command that would run for long. What it has found is on the disk, and no process is left.
/// </summary>
[Trait("Category", "Tools")]
public sealed class SignalTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("vigil-signal-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("INT")]
    [InlineData("TERM")]
    public async Task A_search_ends(string signal)
    {
        using var process = Start("run", "--hash", "-n", "2000000000");
        await process.ReadAsync("0x1 ");
        process.Signal(signal);
        Assert.Equal(4, process.End().ExitCode);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_failure_that_is_being_shrunk_is_kept()
    {
        // With clusters, shrinking takes many seconds.
        using var process = Start("run", "--mutant", "RepeatAfterSync", "--members", "5");
        var (found, saved) = (await process.ReadAsync("found"), await process.ReadAsync("saved"));
        process.Signal("TERM");
        Assert.Equal(4, process.End().ExitCode);
        Assert.Equal(saved, Assert.Single(_folder.GetFiles("*", SearchOption.AllDirectories)).FullName);
        Assert.StartsWith($"{Schedule.Read(File.ReadAllText(saved)).Law}: ", found, StringComparison.Ordinal);
        using var replay = Start("replay", "--exact", saved);
        Assert.Equal(1, replay.End().ExitCode);
    }

    [Fact]
    public void An_audit_ends_within_its_round_and_takes_its_members_along()
    {
        var (vigil, data) = (typeof(VigilCommand).Assembly.Location, Path.Combine(_folder.FullName, "data"));
        using var process = Start(
            "audit", "--vigil", vigil, "--data-dir", data, "--members", "1", "--round-seconds", "60");
        process.Await(() => Members().Any());
        process.Signal("TERM");
        var (exitCode, output, _) = process.End();
        Assert.Equal(4, exitCode);
        Assert.Contains(" 0 rounds", output, StringComparison.Ordinal);
        Assert.Empty(Members());
        Assert.Empty(Directory.GetFiles(data, "*", SearchOption.AllDirectories));

        IEnumerable<string> Members() => Directory.EnumerateDirectories("/proc").Select(CommandOf)
            .Where(command => command.Contains($"{data}/", StringComparison.Ordinal));
    }

    private static string CommandOf(string process)
    {
        try
        {
            return File.ReadAllText(Path.Combine(process, "cmdline"));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // It has ended, or is not a process of this user.
            return "";
        }
    }

    private ChildProcess Start(params string[] arguments) => SimProcessRun.StartIn(_folder.FullName, arguments);
}
