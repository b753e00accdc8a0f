using System.Text.RegularExpressions;
using Xunit;

namespace Vigil.Tests.Docs;

/// <summary>Durations given by users reach timers only through <c>LongTimers</c>, which supports any length.</summary>
public sealed partial class WaitTests
{
    /// <summary>
    /// Files that set timers directly, since the duration is constant or its range is checked elsewhere.
    /// </summary>
    private static readonly string[] Bounded =
    [
        "impl/cli/Check/PutLoad.cs",
        "impl/core/Compaction/AutoCompactor.cs",
        "impl/core/Leases/LeaseExpiry.cs",
        "impl/seams/LongTimers.cs",
        "impl/server/Node/ClusterNode.cs",
        "impl/server/Node/Peers/Senders.cs",
    ];

    [Fact]
    public void Only_the_listed_files_set_timers_directly() => Assert.Equal(
        Bounded,
        Sources.All()
            .Where(source => source.Path.StartsWith("impl/", StringComparison.Ordinal) && Timer().IsMatch(source.Text))
            .Select(source => source.Path).Order(StringComparer.Ordinal));

    [Theory]
    [InlineData("await Task.Delay(pause, time, ending);")]
    [InlineData("using var late = new CancellationTokenSource(timeout, time);")]
    [InlineData("late.CancelAfter(timeout);")]
    [InlineData("time.CreateTimer(Tick, null, due, period);")]
    [InlineData("await work.WaitAsync(timeout, time);")]
    public void Setting_a_timer_is_detected(string code) => Assert.Matches(Timer(), code);

    [GeneratedRegex(
        @"\bTask\.Delay\(|new CancellationTokenSource\([^)]|(?<!LongTimers)\.CancelAfter\(|\.CreateTimer\("
        + @"|\.WaitAsync\(\w*([Tt]imeout|TimeSpan)")]
    private static partial Regex Timer();
}
