using System.Text.RegularExpressions;
using Xunit;

namespace Vigil.Tests.Docs;

/// <summary>
/// Rules for the sources that no analyzer checks: the ban of APIs is off in the folders that implement a seam.
/// </summary>
public sealed partial class SourceTests
{
    private const int MaxColumns = 120;

    [Fact]
    public void Lines_have_at_most_120_columns() => Assert.Empty(
        from source in Sources.All()
        from line in source.Text.Split('\n').Index()
        where line.Item.Length > MaxColumns
        select $"{source.Path}:{line.Index + 1}");

    /// <summary>
    /// .NET 10 reports no failure of fsync on Unix, so with its own methods a member acknowledges what is on no disk.
    /// </summary>
    [Fact]
    public void Everything_syncs_through_Durable() =>
        Assert.Equal(["impl/seams/Hosting/Durable.cs", "impl/seams/Hosting/SystemCalls.cs"], InImpl(Sync()));

    /// <summary>
    /// <c>LongTimers</c> supports durations of any length. In the other files, the duration is constant or its range is
    /// checked.
    /// </summary>
    [Fact]
    public void Durations_of_users_reach_timers_through_LongTimers() => Assert.Equal(
        [
            "impl/cli/Check/PutLoad.cs",
            "impl/client/Concurrency/QueueContention.cs",
            "impl/client/Watch/WatchStarts.cs",
            "impl/core/Compaction/AutoCompactor.cs",
            "impl/core/Leases/LeaseExpiry.cs",
            "impl/embedded/BufferRelease.cs",
            "impl/replica/Memory/MemoryShare.cs",
            "impl/replica/Node/ClusterNode.cs",
            "impl/replica/Node/Peers/Senders.cs",
            "impl/seams/LongTimers.cs",
            "impl/server/Hosting/Observing/AuditLog.cs",
            "impl/server/Hosting/Tls/ServerTls.cs",
            "impl/server/Hosting/Transport/FailedRequests.cs",
        ],
        InImpl(Timer()));

    private static IEnumerable<string> InImpl(Regex call) => Sources.All()
        .Where(source => source.Path.StartsWith("impl/", StringComparison.Ordinal) && call.IsMatch(source.Text))
        .Select(static source => source.Path).Order(StringComparer.Ordinal);

    [GeneratedRegex(
        @"\b(FlushToDisk\(|Flush\((flushToDisk: *)?true|FileOptions\.WriteThrough|SystemCalls\.(F\w*sync|Fcntl)\()"
        + @"|""(fsync|fdatasync|syncfs|sync_file_range)""")]
    private static partial Regex Sync();

    [GeneratedRegex(
        @"\bTask\.Delay\(|new CancellationTokenSource\([^)]|(?<!LongTimers)\.CancelAfter\(|\.CreateTimer\("
        + @"|\.WaitAsync\(\w*([Tt]imeout|TimeSpan)(?!\.Token)")]
    private static partial Regex Timer();
}
