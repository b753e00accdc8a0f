using System.Globalization;
using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Engine.Scheduling;

namespace Vigil.Sim.Testing;

/// <summary>A step that does not end. It is still running on another thread.</summary>
/// <param name="Scheduler">The scheduler of its execution.</param>
/// <param name="Seed">The seed of its execution; null for a replay, and while a failure is shrunk.</param>
/// <param name="Limit">The real time for which it has run.</param>
internal sealed record HungStep(Scheduler Scheduler, ulong? Seed, TimeSpan Limit)
{
    /// <summary>What was running, as its caller announced it to the watchdog; null if unknown.</summary>
    public object? Subject { get; init; }

    /// <summary>The choices made so far.</summary>
    public IReadOnlyList<Choice> ChoicesSoFar() => Scheduler.Choices.Made.CopySoFar();

    /// <summary>Says which step it is, and what to look for.</summary>
    public string Describe()
    {
        var what = string.Create(
            CultureInfo.InvariantCulture,
            $"Step {Scheduler.Steps} does not end: {Scheduler.DescribeStep()}. It has run for "
                + $"{Limit.TotalSeconds:0.###} s of real time. Look for");
        return Scheduler.Threads is not null
            ? $"{what} a loop that never waits, or a blocking call to native code. The test process was terminated."
            : $"{what} a blocking call (Wait, Result, a sleep, a lock that is held), or a loop that only awaits "
                + "completed tasks, such as Task.Delay(0). Its thread can't be stopped and keeps running: "
                + $"`dotnet-stack report -p {Environment.ProcessId}` shows where it is.";
    }
}
