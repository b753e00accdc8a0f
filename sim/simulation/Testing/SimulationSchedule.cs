using System.Text.Json;
using System.Text.Json.Serialization;
using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Engine.Network;
using Vigil.Sim.Engine.Schedules;

namespace Vigil.Sim.Testing;

/// <summary>
/// The recorded choices of a test's execution, from which it can be replayed. A schedule file holds them as text.
/// </summary>
public sealed record SimulationSchedule
{
    /// <summary>Identifies a schedule file.</summary>
    internal const string Kind = "vigil-simulation";

    private const int Format = 2;

    /// <summary>More than correct services take, and few enough to be reached quickly.</summary>
    internal const int StepsAtOneTimeDefault = 25_000;

    /// <summary>The choices, in order.</summary>
    public required IReadOnlyList<Choice> Choices { get; init; }

    /// <summary>The order of events by name, to replay it on a service that has changed since.</summary>
    public required EventOrder Order { get; init; }

    /// <summary>The hash of the execution.</summary>
    public required ulong Hash { get; init; }

    /// <summary>The seed of the execution that this was shrunk from.</summary>
    public required ulong Seed { get; init; }

    /// <summary>The strategy that found it.</summary>
    public required string Strategy { get; init; }

    /// <summary>The failure message; empty when the execution passes.</summary>
    public required string Message { get; init; }

    /// <summary>The name of the test; empty when it is unknown.</summary>
    public string Test { get; init; } = "";

    /// <summary>The location of the test; null for a test of machines, which only its own program can run.</summary>
    internal TestPlace? Place { get; init; }

    /// <summary>The behavior of the network.</summary>
    public required LinkOptions Link { get; init; }

    /// <summary>The maximum number of steps.</summary>
    public required int StepsMax { get; init; }

    /// <summary>The maximum number of steps while virtual time stands still.</summary>
    public int StepsAtOneTimeMax { get; init; } = StepsAtOneTimeDefault;

    /// <summary>Writes the schedule as JSON, for <see cref="Read"/>.</summary>
    public string Write()
    {
        var (sites, choices) = ChoiceTable.Write(Choices);
        var document = new Document(
            Kind,
            Format,
            Message,
            Strategy,
            $"0x{Seed:x}",
            $"0x{Hash:x16}",
            Link,
            StepsMax,
            sites,
            choices,
            Order.Labels,
            RunLengths.Write(Order.Steps))
        {
            Test = Test,
            Place = Place,
            StepsAtOneTimeMax = StepsAtOneTimeMax,
        };
        return JsonSerializer.Serialize(document, ScheduleJson.Options) + "\n";
    }

    /// <summary>Reads the output of <see cref="Write"/>.</summary>
    /// <exception cref="ScheduleFormatException">
    /// The text is not a schedule, or its format is of another version. The message says why.
    /// </exception>
    public static SimulationSchedule Read(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        var document = ScheduleJson.Read<Document>(text, Kind, Format);
        return new SimulationSchedule
        {
            Choices = ChoiceTable.Read(document.Sites, document.Choices),
            Order = ChoiceTable.ReadOrder(document.Events, document.Order),
            Hash = ChoiceTable.ReadNumber(document.Hash, "hash"),
            Seed = ChoiceTable.ReadNumber(document.Seed, "seed"),
            Strategy = document.Strategy,
            Message = document.Message,
            Test = document.Test,
            Place = document.Place,
            Link = document.Link,
            StepsMax = document.StepsMax,
            StepsAtOneTimeMax = document.StepsAtOneTimeMax,
        };
    }

    /// <summary>Runs a test with the network and limits of this schedule, and any chooser.</summary>
    internal TestReport Run(
        Func<SimWorld, Task> test, IChooser chooser, StoryRecorder? story = null, bool settles = true) =>
        TestExecution.Run(test, chooser, new TestBounds(Link, StepsMax, StepsAtOneTimeMax), story, settles);

    private sealed record Document(
        string Kind,
        int Format,
        string Message,
        string Strategy,
        string Seed,
        string Hash,
        LinkOptions Link,
        int StepsMax,
        IReadOnlyList<string> Sites,
        string Choices,
        IReadOnlyList<string> Events,
        string Order)
    {
        public string Test { get; init; } = "";

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public TestPlace? Place { get; init; }

        public int StepsAtOneTimeMax { get; init; } = StepsAtOneTimeDefault;
    }
}
