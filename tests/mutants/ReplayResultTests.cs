using Vigil.Sim.Engine;
using Vigil.Sim.Sweeps;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Mutants;

/// <summary>
/// A recorded failure can be reproduced in a build that makes other choices, by the order of events instead of the
/// recorded choices.
/// </summary>
[Trait("Category", "Long")]
public sealed class ReplayResultTests
{
    /// <summary>The seeded bugs of the corpus. A past finding may be too rare to survive a damaged order.</summary>
    private static readonly IReadOnlyList<Schedule> Recorded =
    [
        .. Directory.GetFiles(Path.Combine(Repository.Root, "properties", "Corpus", "schedules"))
            .Order(StringComparer.Ordinal)
            .Where(path => !CorpusTests.IsPastFinding(Path.GetFileName(path)))
            .Select(path => Schedule.Read(File.ReadAllText(path)))
            .Select(schedule => StoredSchedule.Reproduce(schedule))
            .Where(schedule => schedule.Choices.Any(choice => choice.Kind == ChoiceKind.Step)),
    ];

    /// <summary>The failures whose order of events the shrinker could not reduce to the simplest choices.</summary>
    private static readonly IReadOnlyList<Schedule> Reordered =
    [
        .. Recorded.Where(schedule => schedule.Choices.Any(choice => choice is { Kind: ChoiceKind.Step, Value: > 0 })),
    ];

    [Fact]
    public void The_same_build_replays_a_schedule_exactly()
    {
        foreach (var schedule in Recorded)
        {
            Assert.Equal(ReplayResultKind.Exact, ReplayResult.Of(schedule, maxExecutions: 0).Kind);
        }
    }

    /// <summary>
    /// The position of an event among the enabled ones is the first thing that changes when code does.
    /// </summary>
    [Fact]
    public void The_order_of_events_alone_nearly_always_reproduces_a_failure()
    {
        var byOrder = Reordered.Count(
            schedule => ReplayResult.Of(WithoutPlaces(schedule), maxExecutions: 1).Kind == ReplayResultKind.Refound);
        Assert.True(byOrder >= Reordered.Count * 9 / 10, $"{byOrder} of {Reordered.Count} by their order of events.");
    }

    [Fact]
    public void Without_the_order_of_events_a_failure_is_rarely_reproduced()
    {
        var byChance = Reordered.Count(schedule => ReplayResult.Of(
            WithoutPlaces(schedule) with { Order = EventOrder.Unknown }, maxExecutions: 1)
                .Kind == ReplayResultKind.Refound);
        Assert.NotEmpty(Reordered);
        Assert.True(byChance <= Reordered.Count / 2, $"{byChance} of {Reordered.Count} by the simplest choices.");
    }

    /// <summary>Simulates a code change: some lanes have an additional step, some one less.</summary>
    [Theory]
    [InlineData(5)]
    [InlineData(20)]
    public void An_order_with_missing_and_additional_events_still_reproduces_a_failure(int percent)
    {
        var random = new RandomWalk((ulong)percent);
        foreach (var schedule in Recorded)
        {
            var steps = new List<int>();
            foreach (var step in schedule.Order.Steps)
            {
                var what = random.Choose(ChoiceKind.Step, "damage", 100);
                steps.AddRange(what < percent ? [] : what < 2 * percent ? [step, schedule.Order.Labels.Count] : [step]);
            }

            var damaged = WithoutPlaces(schedule) with
            {
                Order = new EventOrder([.. schedule.Order.Labels, "nobody/nothing"], steps),
            };
            var found = ReplayResult.Of(damaged);
            Assert.True(found.Kind != ReplayResultKind.Gone, $"{schedule.Mutant} was not met again.");
            Assert.Equal(ReplayResultKind.Exact, ReplayResult.Of(found.Schedule, maxExecutions: 0).Kind);
        }
    }

    [Fact]
    public void A_fixed_failure_is_reported_as_gone()
    {
        foreach (var schedule in Recorded.Take(6))
        {
            var found = ReplayResult.Of(schedule with { Mutant = "" }, maxExecutions: 300);
            Assert.True(found.Report.Holds, schedule.Mutant);

            // A schedule that never reaches the fault is replayed exactly, and breaks no law.
            Assert.Contains(found.Kind, new[] { ReplayResultKind.Gone, ReplayResultKind.Exact });
            Assert.Equal(found.Kind == ReplayResultKind.Gone ? 301 : 1, found.Executions);
        }
    }

    [Fact]
    public void The_replay_command_reports_whether_the_failure_was_found_again()
    {
        var schedule = Recorded.First(recorded =>
            ReplayResult.Of(WithoutPlaces(recorded), maxExecutions: 1).Kind == ReplayResultKind.Refound
            && ReplayResult.Of(recorded with { Mutant = "", Build = "another" }).Kind == ReplayResultKind.Gone);
        Assert.StartsWith("re-found", Print(WithoutPlaces(schedule), 1), StringComparison.Ordinal);
        Assert.StartsWith("gone", Print(schedule with { Mutant = "", Build = "another" }, 0), StringComparison.Ordinal);
        Assert.StartsWith("BROKEN", Print(schedule, 1), StringComparison.Ordinal);
        using var file = TemporaryFile.With(WithoutPlaces(schedule).Write());
        var (code, _, errors) = SimProcessRun.Run("replay", file.Path, "--exact");
        Assert.Equal(3, code);
        Assert.Contains("no longer matches this build", errors, StringComparison.Ordinal);
    }

    private static string Print(Schedule schedule, int exitCode)
    {
        using var file = TemporaryFile.With(schedule.Write());
        var (code, output, errors) = SimProcessRun.Run("replay", file.Path);
        Assert.True(code == exitCode, errors);
        return output;
    }

    private static Schedule WithoutPlaces(Schedule schedule) => schedule with
    {
        Build = "another",
        Choices = [.. schedule.Choices.Where(choice => choice.Kind != ChoiceKind.Step)],
    };
}
