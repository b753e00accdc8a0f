using System.Text.Json.Serialization;
using Vigil.Sim.Engine;
using Vigil.Sim.Engine.Network;
using Vigil.Sim.Engine.Schedules;

namespace Vigil.Sim.Testing;

/// <summary>Represents the recorded choices of an execution, from which the execution can be replayed.</summary>
/// <remarks>A schedule file contains a schedule as JSON.</remarks>
public sealed record SimulationSchedule
{
    /// <summary>More than correct services take, and few enough to be reached quickly.</summary>
    internal const int StepsAtOneTimeDefault = 25_000;

    /// <summary>Gets the choices in order.</summary>
    internal IReadOnlyList<Choice> Choices { get; init; } = [];

    /// <summary>Gets the order of the steps by name, which guides a replay after the service has changed.</summary>
    internal EventOrder Order { get; init; } = EventOrder.Unknown;

    /// <summary>Gets the hash of the execution.</summary>
    public required ulong Hash { get; init; }

    /// <summary>Gets the seed of the original execution, before shrinking.</summary>
    public required ulong Seed { get; init; }

    /// <summary>Gets the name of the strategy that found the execution.</summary>
    public required string Strategy { get; init; }

    /// <summary>Gets the failure message, or an empty string if the execution passes.</summary>
    public required string Message { get; init; }

    /// <summary>Gets the name of the test, or an empty string if the name is unknown.</summary>
    public string Test { get; init; } = "";

    /// <summary>The location of the test; null for a test of machines, which only its own program can run.</summary>
    internal TestPlace? Place { get; init; }

    /// <summary>The generated input that the schedule belongs to; null unless the test is a seeded property.</summary>
    internal PropertyInput? Input { get; init; }

    /// <summary>The <see cref="Broken.Key"/> of the failure; empty if unknown, as before format 4.</summary>
    internal string Check { get; init; } = "";

    /// <summary>Gets the behavior of the network.</summary>
    public required LinkOptions Link { get; init; }

    /// <summary>Gets the maximum number of steps.</summary>
    public required int StepsMax { get; init; }

    /// <summary>Gets the maximum number of steps without an advance of virtual time.</summary>
    public int StepsAtOneTimeMax { get; init; } = StepsAtOneTimeDefault;

    internal TestBounds Bounds => new(Link, StepsMax, StepsAtOneTimeMax);

    /// <summary>Returns the schedule as JSON, in the format that <see cref="Read"/> accepts.</summary>
    public string Write()
    {
        var setup = new TestSetup(Link, StepsMax, StepsAtOneTimeMax, Test, Check, Place, Input);
        return ScheduleFile.Write(
            new RecordedExecution<TestSetup>(Message, Strategy, Seed, Hash, setup, Choices, Order));
    }

    /// <summary>Parses a schedule from the JSON that <see cref="Write"/> returns.</summary>
    /// <exception cref="ScheduleFormatException">
    /// The text is not a schedule, or it has a newer format than this build supports. The message gives the reason.
    /// </exception>
    public static SimulationSchedule Read(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        if (ScheduleFile.IsOfSuite(text))
        {
            throw new ScheduleFormatException(
                "The schedule is from Vigil's own simulation, not from a test. Use vigil-sim replay.");
        }

        var (message, strategy, seed, hash, setup, choices, order) = ScheduleFile.Read<TestSetup>(text);
        return new SimulationSchedule
        {
            Choices = choices,
            Order = order,
            Hash = hash,
            Seed = seed,
            Strategy = strategy,
            Message = message,
            Test = setup.Test,
            Check = setup.Check,
            Place = setup.Place,
            Input = setup.Input,
            Link = setup.Link,
            StepsMax = setup.StepsMax,
            StepsAtOneTimeMax = setup.StepsAtOneTimeMax,
        };
    }

    /// <summary>Whether an execution fails the recorded check, or any check if that is unknown.</summary>
    internal bool IsReproducedBy(TestReport? report) =>
        report is { Broken.Key: var key, Divergence: null } && (Check.Length == 0 || key == Check);

    /// <summary>Runs a test with the network and limits of this schedule, and any chooser.</summary>
    internal TestReport Run(
        Func<SimWorld, Task> test, IChooser chooser, TraceRecorder? trace = null, bool settles = true) =>
        TestExecution.Run(test, chooser, Bounds, trace, settles);

    private sealed record TestSetup(
        LinkOptions Link,
        int StepsMax,
        int StepsAtOneTimeMax = StepsAtOneTimeDefault,
        string Test = "",
        string Check = "",
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] TestPlace? Place = null,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] PropertyInput? Input = null);
}
