using System.Text.RegularExpressions;
using Xunit;

namespace Vigil.Tests.Docs;

/// <summary>
/// Everything that syncs does so through <c>Durable</c>: .NET 10 reports no failure of fsync on Unix, so with its own
/// methods a member acknowledges what is on no disk. The analyzer bans them too, but not where a seam is implemented.
/// </summary>
public sealed partial class SyncTests
{
    private const string Durable = "impl/seams/Hosting/Durable.cs";
    private const string SystemCalls = "impl/seams/Hosting/SystemCalls.cs";

    [Fact]
    public void Only_one_file_syncs()
    {
        var found = Sources.All().Where(source => Syncs(source.Text)).Select(source => source.Path)
            .Where(path => !path.EndsWith("SyncTests.cs", StringComparison.Ordinal));
        Assert.Equal([Durable, SystemCalls], found.Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("RandomAccess.FlushToDisk(file);")]
    [InlineData("stream.Flush(true);")]
    [InlineData("stream.Flush(flushToDisk: true);")]
    [InlineData("File.OpenHandle(path, options: FileOptions.WriteThrough);")]
    [InlineData("""[DllImport("libc", EntryPoint = "fdatasync")]""")]
    [InlineData("SystemCalls.Fsync(file)")]
    public void A_sync_is_detected(string code) => Assert.True(Syncs(code));

    private static bool Syncs(string text) => Sync().IsMatch(text);

    [GeneratedRegex(
        @"\b(FlushToDisk\(|Flush\((flushToDisk: *)?true|FileOptions\.WriteThrough|SystemCalls\.(Fsync|Fcntl)\()"
        + @"|""(fsync|fdatasync|syncfs|sync_file_range)""")]
    private static partial Regex Sync();
}
