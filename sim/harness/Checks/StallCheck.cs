using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>Checks that a reader that stalls delays neither the calls nor the watches of other clients.</summary>
internal static class StallCheck
{
    /// <summary>A call that ends without a response after this time has timed out.</summary>
    private static readonly TimeSpan CallTime = TimeSpan.FromSeconds(4);

    /// <summary>Far longer than a store polls for changes, but shorter than the stall.</summary>
    private static readonly TimeSpan MaxSilence = TimeSpan.FromSeconds(30);

    /// <summary>Returns the first violation in a history without faults; null if there is none.</summary>
    public static Violation? Find(Workload workload, ExecutionHistory history)
    {
        var rests = workload.Clients.Select(static one => one.Steps.Select(Workload.RestMsOf).Append(0).Max()).ToList();
        var stalled = rests.FindIndex(static rest => rest >= EdgeCaseWorkloads.StallMs);
        if (stalled < 0)
        {
            return null;
        }

        var calls =
            from call in history.Operations
            where call is { Request: KvRequest, Outcome.IsUnknown: true } && call.Client != stalled
            where call.ReturnedAt - call.InvokedAt >= CallTime
            select $"{call} timed out";
        var watches =
            from watch in history.Watches
            where rests.ElementAtOrDefault(watch.Client) == 0
            from silence in FindSilences(watch, history)
            select $"{watch} waited {silence.TotalSeconds:0} s for its next event";
        return calls.Concat(watches).FirstOrDefault() is { } problem
            ? new(Law.Convergence, $"{problem}, without any fault. It may have waited for a watch of client {stalled}, "
                + "which had stopped reading. A slow watch must not delay writes or other streams.")
            : null;
    }

    /// <summary>Returns the long times in which a watch got nothing, although its next event existed.</summary>
    private static IEnumerable<TimeSpan> FindSilences(WatchRecord watch, ExecutionHistory history) =>
        from pair in watch.Items.Zip(watch.Items.Select(static item => item.At).Prepend(watch.InvokedAt))
        where pair.First is WatchEvents && pair.First.At - pair.Second > MaxSilence
        let revision = ((WatchEvents)pair.First).Events[0].Revision
        let written = history.Operations.Where(call => call.Outcome.Response?.Revision >= revision)
            .Min(static call => call.ReturnedAt)
        where pair.First.At - written > MaxSilence
        select pair.First.At - (written > pair.Second ? written.GetValueOrDefault() : pair.Second);
}
