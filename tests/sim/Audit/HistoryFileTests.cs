using Vigil.Sim.Audit;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Audit;

/// <summary>A saved history gives the same verdict as the original, and a wrong file is explained.</summary>
[Trait("Category", "Slow")]
public sealed class HistoryFileTests
{
    private static readonly string Gap = File.ReadAllText(Path.Combine(Repository.Root, "docs/audit/gap.history.json"));

    [Fact]
    public async Task A_history_is_the_same_after_it_was_saved()
    {
        using var file = TemporaryFile.With("");
        var profile = WorkloadProfiles.Server.With(Feature.Quota, 0).With(Feature.AutoCompaction, 0);
        foreach (var seed in Enumerable.Range(1, 40))
        {
            var choices = new ChoiceStream(new RandomWalk((ulong)seed));
            var original = Execution.Run(profile.Draw(choices), choices, mutants: default).History;

            await HistoryFile.WriteAsync(file.Path, original, hasFreshWatches: true);
            var (read, options) = HistoryFile.Read(file.Path);

            Assert.Equal(Describe(original), Describe(read));
            Assert.Empty(new HistoryOracle(options).Judge(read).Violations);
        }

        static IEnumerable<string> Describe(ExecutionHistory history) => history.Operations
            .Where(call => call.IsOfClient).Select(call => $"{call.Request} {call.Outcome}")
            .Concat(history.Watches.SelectMany(watch => watch.Items).Select(AsStored).Select(HistoryTrace.Describe));

        // No check reads the revision of a reconnect, so the format has no field for it.
        static WatchItem AsStored(WatchItem item) =>
            item is WatchReconnected resumed ? resumed with { FromRevision = null } : item;
    }

    [Fact]
    public void A_history_of_another_harness_is_checked()
    {
        using var file = TemporaryFile.With(Gap);

        var (exitCode, output, _) = SimProcessRun.Run("audit", "check", file.Path);

        Assert.Equal(1, exitCode);
        Assert.Contains("has a gap at revision 2", output, StringComparison.Ordinal);
    }

    [Fact]
    public void A_history_can_begin_at_a_later_revision()
    {
        using var file = TemporaryFile.With(Gap
            .Replace("\"format\"", "\"firstRevision\": 1, \"format\"", StringComparison.Ordinal)
            .Replace("evision\": ", "evision\": 100", StringComparison.Ordinal));

        var violation = Assert.Single(new HistoryOracle().Judge(HistoryFile.Read(file.Path).History).Violations);

        Assert.Equal((Law.Reliable, 3), (violation.Law, violation.Revision));
    }

    [Theory]
    [InlineData("\"format\": 1", "\"format\": 2", "Its format is 2")]
    [InlineData("\"Put\"", "\"Putt\"", "Entry 3 is invalid. The oracle doesn't know the call \"Putt\"")]
    [InlineData("\"value\"", "\"valu\"", "Entry 3 is invalid. Unknown field: valu")]
    [InlineData("\"id\": 3, \"response\"", "\"id\": 4, \"response\"", "No pending call has the ID 4")]
    [InlineData("\"header\": { \"revision\": 2 }", "", "Entry 4 is invalid. A response has no header")]
    [InlineData("finalRevision", "lastRevision", "lastRevision")]
    public void A_mistake_is_named(string right, string wrong, string expected)
    {
        using var file = TemporaryFile.With(Gap.Replace(right, wrong, StringComparison.Ordinal));

        var refused = Assert.Throws<AuditException>(() => HistoryFile.Read(file.Path));

        Assert.Contains(expected, refused.Message, StringComparison.Ordinal);
    }
}
