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
        List<HistoryEntry> calls =
        [
            .. scenario.Before.Select(static call => new HistoryEntry(call, Phase.Before, 1)),
            .. threads.SelectMany(
                static (thread, i) => thread.Select(call => new HistoryEntry(call, Phase.Parallel, i + 1))),
            .. scenario.After.Select(static call => new HistoryEntry(call, Phase.After, 1)),
        ];
        var cancellations = calls.Index().Where(static entry => entry.Item.Call.IsCanceled).Select((entry, i) =>
            new HistoryEntry(entry.Item.Call, Phase.Parallel, threads.Length + i + 1) { Cancels = entry.Index });
        return [.. calls, .. cancellations];
    }

    /// <inheritdoc/>
    public override string ToString() => Cancels is null ? $"{Call}" : $"cancel {Call}";
}
