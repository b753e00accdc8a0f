using dnlib.DotNet;
using Google.Protobuf;
using Vigil.Sim.Cli.Run;
using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Harness.Checks;
using Vigil.Sim.Harness.Reports;
using Vigil.Sim.Harness.Suites;
using Vigil.Sim.Testing;
using Vigil.Sim.Testing.Hosting;
using Xunit;

namespace Vigil.Tests.Sim.Replay;

/// <summary>Reports show keys as text, and keep the causes of exceptions.</summary>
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
        var released = new TaskCompletionSource();
        var suite = SuiteCatalog.Store with { Test = Hang };
        var hung = Watchdog.Run(
            TimeSpan.FromMilliseconds(400), () => new Setup(suite).Run(new RandomWalk(7), new RunOptions(Seed: 7)));
        Assert.NotNull(hung);
        var saved = "";
        var text = HangReport.Describe(hung, search: null, (name, schedule) =>
        {
            saved = schedule;
            return name;
        });
        released.SetResult();

        Assert.Matches("(?s)suite +Store\nseed +0x7\nreplay .* replay Hang-Store-", text);
        Assert.Equal("input", Assert.Single(Schedule.Read(saved).Choices).Site);

        Task Hang(SimWorld world)
        {
            world.Choose("input", 10);
            released.Task.Wait();
            return Task.CompletedTask;
        }
    }
}
