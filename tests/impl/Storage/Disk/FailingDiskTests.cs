using Vigil.Sim.Audit;
using Vigil.Tests.Impl.Cli;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Storage.Disk;

/// <summary>The programs in processes of their own, on a disk whose syncs fail.</summary>
public sealed class FailingDiskTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("vigil-failing-");
    private readonly string _endpoint = $"127.0.0.1:{Ports.Next()}";

    private string DataDir => Path.Combine(_folder.FullName, "data");

    public void Dispose() => _folder.Delete(recursive: true);

    /// <summary>The numbers are EIO, ENOSPC and EROFS, which some file systems only report at a sync.</summary>
    [Theory]
    [Trait("Category", "Tools")]
    [InlineData(5, " failed: *.wal can't be synced: Input/output error", "check the disk")]
    [InlineData(28, " is full", "free some disk space")]
    [InlineData(30, " failed: *.wal can't be synced: Read-only file system", "check the disk")]
    public async Task A_member_whose_disk_fails_acknowledges_nothing_more(int error, string cause, string remedy)
    {
        using (var member = await ServeAsync())
        {
            Assert.Equal((0, "OK\n", ""), await RunAsync("put", "a", "1"));
            Fail(error, _folder.FullName);
            Assert.NotEqual(0, (await RunAsync("put", "b", "2")).Code);
            var (exitCode, _, errors) = member.End();
            Assert.Equal(6, exitCode);
            cause = cause.Replace("*", $"{DataDir}/0000000000000001", StringComparison.Ordinal);

            // On a busy machine, a warning about a slow sync can come first.
            Assert.Equal(
                $"Error: the disk of --data-dir {DataDir}{cause}. Nothing that was acknowledged is lost: {remedy}, and"
                + " start again",
                Assert.Single(errors.TrimEnd().Split('\n'), static line => !IsOfWarning(line)));
        }

        File.Delete(Path.Combine(_folder.FullName, "file"));
        using var again = await ServeAsync();
        Assert.Equal((0, "1\n", ""), await RunAsync("get", "a", "--print-value-only"));
        again.Signal("TERM");
        Assert.Equal(0, again.End().ExitCode);
    }

    [Fact]
    [Trait("Category", "Tools")]
    public async Task A_snapshot_that_is_not_durable_is_not_reported_as_saved()
    {
        using var member = await ServeAsync();
        var failing = _folder.CreateSubdirectory("failing").FullName;
        Fail(5, failing);
        var file = Path.Combine(failing, "backup.db");
        using var save = Start(failing, "snapshot", "save", file, "--endpoints", _endpoint);
        var (exitCode, output, errors) = save.End();
        Assert.Equal((5, ""), (exitCode, output));
        Assert.Contains(
            $"could not write {file} ({file}.part can't be synced: Input/output error)",
            errors,
            StringComparison.Ordinal);
        Assert.False(File.Exists(file));
    }

    private static bool IsOfWarning(string line) =>
        line is [' ', ..] || line.StartsWith("warn:", StringComparison.Ordinal);

    private static void Fail(int error, string folder) =>
        File.WriteAllText(Path.Combine(folder, "file"), $"{error}");

    private async Task<ChildProcess> ServeAsync()
    {
        var member = Start(
            _folder.FullName,
            "serve", "--data-dir", DataDir, "--listen-client-urls", $"http://{_endpoint}",
            "--listen-peer-urls", $"http://127.0.0.1:{Ports.Next()}", "--warning-unary-request-duration", "1h");
        await member.ReadAsync("The data are in ");
        return member;
    }

    private static ChildProcess Start(string folder, params string[] arguments) => new(DiskProcess.Preload(
        Programs.Of("dotnet", [typeof(Vigil.Cli.VigilCommand).Assembly.Location, .. arguments]), folder));

    private Task<(int Code, string Output, string Errors)> RunAsync(params string[] words) =>
        FlagTests.RunAsync(["--endpoints", _endpoint, .. words]);
}
