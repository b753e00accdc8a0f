using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Vigil.Server.Hosting.Http2;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>Which connections are served when a process has many open files.</summary>
public sealed class OpenFilesTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly LogLines _log = new();

    /// <summary>256 files are kept for other purposes, or a quarter of a low limit.</summary>
    [Theory]
    [InlineData(20_000, 20_000 - 256)]
    [InlineData(400, 300)]
    public void Connections_are_refused_before_all_files_are_open(int max, int full)
    {
        var files = Create(max);
        Assert.True(files.TryTake(full - 1, others: 1000));
        Assert.False(files.TryTake(full, others: 1000));
        Assert.False(files.TryTake(max - 1, others: 1000));
    }

    [Fact]
    public void Every_port_gets_some_connections_while_others_use_up_the_files()
    {
        var files = Create(20_000);
        Assert.True(files.TryTake(20_000 - 256, others: 31));
        Assert.False(files.TryTake(20_000 - 256, others: 32));
        Assert.False(files.TryTake(20_000 - 128, others: 0));
    }

    [Fact]
    public void Without_a_limit_every_connection_is_served() => Assert.True(Create(null).TryTake(1_000_000, 1_000_000));

    [Fact]
    public void The_log_warns_at_four_fifths_and_reports_refusals_once_a_minute()
    {
        var files = Create(400);
        files.TryTake(239, 100);
        Assert.Empty(_log.Lines);
        files.TryTake(240, 100);
        files.TryTake(250, 100);
        Assert.Contains("241 of the 400 files", Assert.Single(_log.Lines), StringComparison.Ordinal);
        files.TryTake(300, 100);
        files.TryTake(300, 100);
        files.TryTake(300, 100);
        Assert.Equal(2, _log.Lines.Count);
        _time.Advance(TimeSpan.FromSeconds(60));
        files.TryTake(300, 100);
        Assert.Equal(3, _log.Lines.Count);
        Assert.Contains("rejected (2 earlier messages suppressed)", _log.Lines.Last(), StringComparison.Ordinal);
    }

    [Fact]
    public void This_process_has_a_limit_on_systems_with_descriptors() =>
        Assert.Equal(OperatingSystem.IsWindows(), OpenFiles.MaxRead() is null);

    private OpenFiles Create(long? max) => new(
        max, _time, LoggerFactory.Create(logging => logging.AddProvider(_log)).CreateLogger<OpenFiles>());
}
