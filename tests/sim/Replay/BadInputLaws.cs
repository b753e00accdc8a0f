using System.Text.Json.Nodes;
using Vigil.Sim.Engine.Schedules;
using Vigil.Sim.Strategies;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Replay;

/// <summary>Invalid input is refused with the cause, its location and a remedy, and without a stack trace.</summary>
[Trait("Category", "Slow")]
public sealed class BadInputLaws
{
    public static TheoryData<string, string> Foreign => new()
    {
        { "", "not valid JSON" },
        { "not json", "not valid JSON" },
        { "{}", "not a schedule file" },
        { "[1, 2]", "not a schedule file" },
        { """{"kind": "vigil-schedule", "format": 99}""", "Use the build that wrote the file" },
        { """{"kind": "vigil-schedule", "format": 1}""", "a required value is missing" },
        { """{"kind": "vigil-schedule", "format": "2"}""", "The file's format is \"2\", but this build reads 1 to 4" },
        { """{"kind": "vigil-schedule", "format": null}""", "The file's format is null, but this build reads 1 to 4" },
        { """{"kind": "vigil-schedule"}""", "The file's format is missing, but this build reads 1 to 4" },
    };

    [Theory]
    [MemberData(nameof(Foreign))]
    public void An_invalid_schedule_file_is_refused_with_the_reason(string text, string reason)
    {
        using var file = TemporaryFile.With(text);
        var (exitCode, _, errors) = SimProcessRun.Run("replay", file.Path);
        Assert.Equal(2, exitCode);
        Assert.Contains(reason, errors, StringComparison.Ordinal);
        Assert.Contains(file.Path, errors, StringComparison.Ordinal);
        Assert.DoesNotContain("   at ", errors, StringComparison.Ordinal);
    }

    [Fact]
    public void A_missing_schedule_file_is_named()
    {
        var (exitCode, _, errors) = SimProcessRun.Run("replay", "/nowhere/x.schedule.json");
        Assert.Equal(2, exitCode);
        Assert.Contains("/nowhere/x.schedule.json can't be read", errors, StringComparison.Ordinal);
    }

    [Fact]
    public void A_truncated_schedule_file_is_refused()
    {
        var text = SomeSchedule().Write();
        Assert.Throws<ScheduleFormatException>(() => Schedule.Read(text[..(text.Length / 2)]));
    }

    /// <summary>Tools such as <c>jq -S</c> sort keys, which does not change what JSON means.</summary>
    [Fact]
    public void A_schedule_with_sorted_keys_is_the_same()
    {
        var text = SomeSchedule().Write();
        var sorted = Sort(JsonNode.Parse(text))?.ToJsonString() ?? "";
        Assert.StartsWith("""{"choices":""", sorted, StringComparison.Ordinal);
        Assert.Equal(text, Schedule.Read(sorted).Write());
    }

    /// <summary>Removes each value of a schedule in turn, and replaces it by null and by another type.</summary>
    [Fact]
    public void A_schedule_with_any_value_changed_is_read_or_refused()
    {
        var text = SomeSchedule().Write();
        var count = Nodes(JsonNode.Parse(text)).Count();
        var refused = 0;
        for (var place = 0; place < count; place++)
        {
            foreach (var change in (JsonNode?[])[null, "text", -1, new JsonObject(), new JsonArray()])
            {
                var changed = JsonNode.Parse(text);
                Nodes(changed).ElementAt(place).ReplaceWith(change);
                try
                {
                    Schedule.Read(changed?.ToJsonString() ?? "");
                }
                catch (ScheduleFormatException)
                {
                    refused++;
                }
            }
        }

        Assert.InRange(refused, count, count * 5);
    }

    [Fact]
    public void Replaying_a_modified_schedule_reports_where_it_diverges()
    {
        var schedule = SomeSchedule();
        using var file =
            TemporaryFile.With((schedule with { Choices = [.. schedule.Choices.Skip(1)] }).Write());
        var (exitCode, _, errors) = SimProcessRun.Run("replay", file.Path);
        Assert.Equal(3, exitCode);
        Assert.Contains("the recording has", errors, StringComparison.Ordinal);
        Assert.Contains("the file was changed", errors, StringComparison.Ordinal);
        Assert.DoesNotContain("   at ", errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("replay")]
    [InlineData("shrink")]
    [InlineData("explain")]
    public void A_failure_of_a_propertys_own_check_is_not_reported_as_passing(string command)
    {
        using var file = TemporaryFile.With((SomeSchedule() with { Law = "MyCheck", Test = "dotnet test X" }).Write());
        var (exitCode, output, errors) = SimProcessRun.Run(command, file.Path);
        Assert.Equal((3, ""), (exitCode, output));
        Assert.Matches("(?s)the check MyCheck.*\ndotnet test X", errors);
    }

    [Fact]
    public void A_schedule_with_an_unknown_mutant_is_refused()
    {
        using var file = TemporaryFile.With((SomeSchedule() with { Mutant = "NoSuchMutant" }).Write());
        var (exitCode, _, errors) = SimProcessRun.Run("replay", file.Path);
        Assert.Equal(2, exitCode);
        Assert.Contains("NoSuchMutant", errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("run", "--seed", "xyz")]
    [InlineData("run", "--mutant", "NoSuchMutant")]
    [InlineData("run", "--suite", "Moon")]
    [InlineData("run", "--scope", "Moon")]
    [InlineData("run", "--executions", "0")]
    [InlineData("run", "--strategy", "Magic")]
    [InlineData("run", "--no-such-flag", "1")]
    [InlineData("run", "--executions", "-5")]
    [InlineData("run", "--executions", "99999999999999999999")]
    [InlineData("run", "--seconds", "-1")]
    [InlineData("run", "--check-every", "-1")]
    [InlineData("exhaust", "--scope", "nowhere")]
    [InlineData("exhaust", "--mutant", "NoSuchMutant")]
    [InlineData("exhaust", "--executions", "0")]
    [InlineData("bugs", "--strategy", "Magic")]
    [InlineData("bugs", "--mutant", "NoSuchMutant")]
    [InlineData("bugs", "--seeds", "0")]
    [InlineData("compare", "--seeds", "0")]
    [InlineData("shrink", "--seconds", "soon")]
    public void An_invalid_argument_is_named(string command, string flag, string value)
    {
        var (exitCode, output, errors) = SimProcessRun.Run(command, flag, value);
        Assert.Equal(2, exitCode);
        Assert.Contains(flag, output + errors, StringComparison.Ordinal);
        Assert.DoesNotContain("   at ", errors, StringComparison.Ordinal);
    }

    private static IEnumerable<JsonNode> Nodes(JsonNode? node) => node switch
    {
        JsonObject map => map.Select(pair => pair.Value).OfType<JsonNode>().SelectMany(one => Nodes(one).Prepend(one)),
        JsonArray list => list.OfType<JsonNode>().SelectMany(one => Nodes(one).Prepend(one)),
        _ => [],
    };

    private static JsonNode? Sort(JsonNode? node) => node switch
    {
        JsonObject map => new JsonObject(map.OrderBy(pair => pair.Key, StringComparer.Ordinal)
            .Select(pair => KeyValuePair.Create(pair.Key, Sort(pair.Value)))),
        JsonArray list => new JsonArray([.. list.Select(Sort)]),
        _ => node?.DeepClone(),
    };

    private static Schedule SomeSchedule()
    {
        var report = new Setup(SuiteCatalog.Server).Run(new Vigil.Sim.Engine.RandomWalk(5));
        return Schedule.Of(report, 5, nameof(Strategy.Random));
    }
}
