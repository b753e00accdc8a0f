using dnlib.DotNet;
using Google.Protobuf;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Strategies;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;
using Vigil.Sim.Testing;
using Xunit;

namespace Vigil.Tests.Sim.Replay;

/// <summary>Reports show keys as text, and keep the causes of exceptions.</summary>
[Trait("Category", "Slow")]
public sealed class ReportTextTests
{
    [Fact]
    public void A_message_shows_its_keys_as_text() => Assert.Equal(
        """{key: "config/a", value: "\x00", lease: 7}""",
        new Api.PutRequest { Key = ByteString.CopyFromUtf8("config/a"), Value = ByteString.CopyFrom(0), Lease = 7 }
            .ToText());

    /// <summary>An interpolated string would format a protobuf message as JSON, with its keys in base64.</summary>
    [Fact]
    public void The_harness_interpolates_no_protobuf_message()
    {
        var messages = typeof(Api.PutRequest).Assembly.GetTypes().Where(typeof(IMessage).IsAssignableFrom)
            .Append(typeof(IMessage)).Select(static type => type.FullName).ToHashSet();
        using var harness = ModuleDefMD.Load(typeof(MessageFormat).Assembly.Location);
        var places = new List<string>();
        foreach (var method in harness.GetTypes().SelectMany(static type => type.Methods))
        {
            var line = "";
            foreach (var instruction in method.Body?.Instructions ?? [])
            {
                line = instruction.SequencePoint is { } point ? $"{point.Document.Url}:{point.StartLine}" : line;
                if (instruction.Operand is MethodSpec { Name.String: "AppendFormatted" or "Join" } call
                    && call.GenericInstMethodSig.GenericArguments.Any(IsMessage))
                {
                    places.Add($"{line} {method.Name}");
                }
            }
        }

        Assert.True(places.Count == 0, $"Use ToText() in:\n{string.Join('\n', places.Distinct())}");

        bool IsMessage(TypeSig type) => messages.Contains(type.ReflectionFullName)
            || (type is GenericInstSig generic && generic.GenericArguments.Any(IsMessage));
    }

    [Fact]
    public void An_exception_keeps_its_causes_and_their_lines()
    {
        var cause = Assert.Throws<IOException>(void () => throw new IOException("The disk is full."));
        var suite = SuiteCatalog.Store with { Test = _ => throw new InvalidOperationException("No snapshot.", cause) };
        Assert.Matches(
            @"(?s)No snapshot\..*caused by IOException: The disk is full\..*\(ReportTextTests\.cs:\d+\)",
            new Setup(suite).Run(new RandomWalk(1)).Failure?.Message);
    }

    [Fact]
    public void A_hang_names_its_suite_and_keeps_its_input()
    {
        var suite = SuiteCatalog.Store with { Test = world => world.Choose("input", 10) < 0 ? Fail(world) : Hang() };
        var (_, report, saved) = Report(suite);
        Assert.Matches(@"(?s)^BROKEN .* does not end: .*seed +0x7.*suite +Store\nreplay ", report);
        Assert.Equal("input", Assert.Single(Schedule.Read(saved).Choices).Site);
    }

    [Fact]
    public void A_hang_during_shrinking_ends_the_shrinking_and_keeps_the_violation()
    {
        var hangs = 0;
        var suite = SuiteCatalog.Store with
        {
            Test = world => world.Choose("input", 1_000) > 0 || ++hangs < 0 ? Fail(world) : Hang(),
        };
        Assert.Matches("(?s)^BROKEN +MatchesModel: .*It differs.*\ntrace\n", Report(suite).Report);
        Assert.Equal(1, hangs);
    }

    [Fact]
    public void An_error_while_saving_keeps_the_violation_and_its_seed()
    {
        var (announced, report, _) = Report(SuiteCatalog.Store with { Test = Fail }, new IOException("It is full."));
        Assert.Matches("^found +MatchesModel: It differs.\n +seed 0x7:suite=Store\n", announced);
        Assert.Matches("(?s)^BROKEN .*It differs.*seed +0x7.*\nerror +Saving failed.*It is full", report);
    }

    [Fact]
    public void A_violation_that_does_not_replay_is_still_reported()
    {
        var runs = 0;
        var suite = SuiteCatalog.Store with { Test = world => runs++ == 0 ? Fail(world) : Task.CompletedTask };
        Assert.Matches("(?s)^BROKEN .*It differs.*\nerror +Replaying failed.*not determined", Report(suite).Report);
    }

    private static Task Fail(SimWorld world)
    {
        world.Fail("MatchesModel", "It differs.");
        return Task.CompletedTask;
    }

    private static Task Hang()
    {
        new TaskCompletionSource().Task.Wait();
        return Task.CompletedTask;
    }

    private static (string Announced, string Report, string Saved) Report(Suite suite, Exception? saveError = null)
    {
        var (announced, report, saved) = ("", "", "");
        var failures = new SuiteFailures("sim", Save, text => announced += text);
        Watchdog.Within(new(TimeSpan.FromSeconds(2)), () =>
        {
            var search = new SuiteSearch(new Setup(suite), new SearchLoop(Strategy.Random, 7, 1, TimeProvider.System));
            report = search.Report(search.Run().Failure!, seed: 7, failures).Report;
        });
        return (announced, report, saved);

        string Save(string name, string schedule)
        {
            saved = saveError is null ? schedule : throw saveError;
            return name;
        }
    }
}
