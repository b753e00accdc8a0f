using System.Globalization;
using Vigil.Sim.Concurrency.Results;

namespace Vigil.Sim.Concurrency;

/// <summary>The part of a scenario in which a call starts.</summary>
internal enum Phase
{
    /// <summary>Before the threads start.</summary>
    Before,

    /// <summary>While the threads run.</summary>
    Parallel,

    /// <summary>After the threads have ended or are blocked.</summary>
    After,
}

/// <summary>A call of a scenario, or the cancellation of a call, and what was observed of it in one run.</summary>
/// <param name="Call">The call.</param>
/// <param name="Phase">The part of the scenario.</param>
/// <param name="Thread">The thread, from 1. Cancellations have threads of their own.</param>
internal sealed record HistoryEntry(Call Call, Phase Phase, int Thread)
{
    /// <summary>The logical time of an event that has not happened.</summary>
    public const int Never = int.MaxValue;

    /// <summary>For a cancellation, the index of the canceled call's entry; otherwise null.</summary>
    public int? Cancels { get; init; }

    /// <summary>The index of the entry whose result the call takes; null for none.</summary>
    public int? Producer { get; init; }

    /// <summary>For a time step that has run, the time that it takes in each run; otherwise null.</summary>
    public TimeSpan? Duration { get; init; }

    /// <summary>The location of the endless loop that a pending call is in; null for none.</summary>
    public string? Loop { get; init; }

    /// <summary>The logical time of the start.</summary>
    public int Start { get; init; } = Never;

    /// <summary>The logical time of the end.</summary>
    public int End { get; init; } = Never;

    /// <summary>The result so far.</summary>
    public CallResult Result { get; init; } = CallResult.Pending;

    /// <summary>Whether the call has started.</summary>
    public bool HasStarted => Start != Never;

    /// <summary>Whether the call has started but not ended.</summary>
    public bool IsPending => HasStarted && End == Never;

    /// <summary>Lists the calls and cancellations of a scenario.</summary>
    public static HistoryEntry[] AllOf(Scenario scenario)
    {
        var threads = scenario.Threads;
        var calls = BindResults(
        [
            .. scenario.Before.Select(static call => new HistoryEntry(call, Phase.Before, 1)),
            .. threads.SelectMany(
                static (thread, i) => thread.Select(call => new HistoryEntry(call, Phase.Parallel, i + 1))),
            .. scenario.After.Select(static call => new HistoryEntry(call, Phase.After, 1)),
        ]);
        var cancellations = calls.Index().Where(static entry => entry.Item.Call.IsCanceled).Select((entry, i) =>
            new HistoryEntry(entry.Item.Call, Phase.Parallel, threads.Length + i + 1) { Cancels = entry.Index });
        return [.. calls, .. cancellations];
    }

    /// <summary>Whether another call or a time step was running at some time during this call.</summary>
    public bool Overlaps(HistoryEntry other) =>
        Start != other.Start && other.HasStarted && other.Start < End && Start < other.End;

    /// <inheritdoc/>
    public override string ToString() => Cancels is not null ? $"cancel {Call}"
        : Duration is { } time ? string.Create(CultureInfo.InvariantCulture, $"time passes ({time.TotalSeconds} s)")
        : $"{Call}";

    /// <summary>Gives each call that takes a result the oldest unused result, or else omits the call.</summary>
    private static List<HistoryEntry> BindResults(IEnumerable<HistoryEntry> entries)
    {
        List<HistoryEntry> bound = [];
        foreach (var entry in entries)
        {
            if (entry.Call.Operation.TakenResult is not { } type)
            {
                bound.Add(entry);
                continue;
            }

            var producers =
                from earlier in bound.Index()
                where earlier.Item.Call.Operation.Produces(type) && !bound.Exists(one => one.Producer == earlier.Index)
                where entry.Phase != earlier.Item.Phase || entry.Thread == earlier.Item.Thread
                select entry with { Producer = earlier.Index, Call = entry.Call with { Producer = earlier.Item.Call } };
            if (producers.FirstOrDefault() is { } consumer)
            {
                bound.Add(consumer);
            }
        }

        return bound;
    }
}
