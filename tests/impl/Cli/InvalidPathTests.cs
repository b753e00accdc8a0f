using System.Security.Cryptography;
using Xunit;

namespace Vigil.Tests.Impl.Cli;

/// <summary>Invalid files and directories are refused with the reason and a remedy.</summary>
[Trait("Category", "Slow")]
public sealed class InvalidPathTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("vigil-places-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("file", "{0} is a file; specify a directory for --data-dir")]
    [InlineData("file/a/b", "{0} is a file; specify a directory for --data-dir")]
    public async Task An_impossible_data_directory_is_refused_with_the_reason(string path, string reason)
    {
        var file = Path.Combine(_folder, "file");
        await File.WriteAllTextAsync(file, "");
        var place = Path.GetFullPath(path, _folder);
        var (code, _, errors) = await FlagTests.RunAsync(
            "serve", "--data-dir", place, "--listen-client-urls", "http://127.0.0.1:0");
        Assert.Equal(1, code);
        Assert.Equal(
            $"Error: cannot access data directory {place}: {string.Format(null, reason, file)}\n", errors);
    }

    [Fact]
    [Trait("Category", "Linux")]
    public Task A_data_directory_in_a_virtual_file_system_is_rejected() =>
        An_impossible_data_directory_is_refused_with_the_reason(
            "/proc/foo", "no directory can be created there; specify another --data-dir");

    [Theory]
    [InlineData("migrate")]
    [InlineData("snapshot restore --skip-hash-check")]
    [InlineData("snapshot status")]
    public async Task A_file_that_is_not_a_snapshot_is_refused(string command)
    {
        var file = Path.Combine(_folder, "junk");
        await File.WriteAllTextAsync(file, new string('x', 3000));
        var (code, _, errors) = await FlagTests.RunAsync([.. command.Split(' '), file]);
        Assert.Equal(1, code);
        Assert.StartsWith(
            $"Error: {file}: it is not an etcd or Vigil snapshot: specify the file that",
            errors,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_damaged_snapshot_is_refused()
    {
        var file = Path.Combine(_folder, "damaged");
        await File.WriteAllBytesAsync(file, new byte[512 + SHA256.HashSizeInBytes]);
        var (code, _, errors) = await FlagTests.RunAsync("snapshot", "restore", file, "--data-dir", _folder + "/new");
        Assert.Equal(1, code);
        Assert.StartsWith($"Error: {file}: expected sha256 0000", errors, StringComparison.Ordinal);
        Assert.Contains(
            ": the file was changed after it was saved; copy it again from its source, or take another snapshot",
            errors,
            StringComparison.Ordinal);
    }
}
