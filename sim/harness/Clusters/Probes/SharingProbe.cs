using Vigil.Client;
using Vigil.Sim.Engine;
using KeyRange = Vigil.Model.KeyRange;

namespace Vigil.Sim.Harness;

/// <summary>
/// Checks that a client that merges watches has a single watch at the server if one of two covers the other, and two
/// otherwise. Then it writes the keys at which ranges end, which both watches must receive. One reader is paused, and
/// must be separated from the shared watch exactly when its buffer limit is exceeded.
/// </summary>
/// <remarks>
/// The client has no other watches and nothing else happens, so both watches start at the same revision, and every
/// write succeeds.
/// </remarks>
internal sealed class SharingProbe(
    ChoiceStream choices, TimeProvider clock, VigilClientOptions bounds, Action<Law, string> fail)
{
    private const int MaxKeys = 3;

    /// <summary>How long the slow reader pauses after a response, including the creation, in milliseconds.</summary>
    private const int RestMs = 5_000;

    /// <summary>Longer than a watch takes to start.</summary>
    private static readonly TimeSpan Begun = TimeSpan.FromSeconds(6);

    /// <summary>
    /// Longer than a write takes to reach the watches. Otherwise two writes might arrive in one response.
    /// </summary>
    private static readonly TimeSpan Delivered = TimeSpan.FromMilliseconds(100);

    /// <summary>Runs the probe with a client.</summary>
    public async Task RunAsync(SimClient client)
    {
        var draw = new WorkloadRandom(choices, ChoiceKind.Entropy);
        var (first, second) = (Draw(draw), Draw(draw) with { RestMs = RestMs });
        foreach (var watch in new[] { first, second })
        {
            await client.TakeAsync(watch);
            await Task.Delay(Begun, clock);
        }

        var (needed, had) = (Covers(first, second) ? 1 : 2, client.Pacing?.WatchesOpened);
        if (had != needed)
        {
            fail(
                Law.WatchesShared,
                $"{client.Process.Name} watches {RangeOf(first)} and {RangeOf(second)} with {had} watches at the "
                + $"server, but needs only {needed}.");
        }

        var range = RangeOf(second);
        var wanted = new List<int>();
        for (var key = -EdgeCaseKeys.Count; key <= MaxKeys; key++)
        {
            await WriteAsync(new PutStep(key, PrevKv: false), second.NoPut ? 0 : CountOf(key));
        }

        var deleted = draw.Below("deleted", MaxKeys);
        await WriteAsync(
            new DeleteStep(deleted, Count: 2, PrevKv: false),
            second.NoDelete ? 0 : CountOf(deleted) + CountOf(deleted + 1));
        client.Hurry(wakes: true);
        await Task.Delay(Begun, clock);
        if (client.Shared.Full != (Fits(wanted) ? 0 : 1))
        {
            fail(
                Law.MemoryBounded,
                $"A reader of {client.Process.Name} that shares a watch paused while {string.Join(", ", wanted)} "
                + $"events arrived; {bounds.SharedEventsMax} events and {bounds.SharedBytesMax} bytes may wait, "
                + $"and it was dropped {client.Shared.Full} times.");
        }

        async Task WriteAsync(ScriptStep step, int events)
        {
            await client.TakeAsync(step);
            await Task.Delay(Delivered, clock);
            if (events > 0)
            {
                wanted.Add(events);
            }
        }

        int CountOf(int key) => range.Contains(EdgeCaseKeys.KeyOf(key)) ? 1 : 0;
    }

    /// <summary>Whether all responses but the first fit into the buffer, which always accepts at least one.</summary>
    private bool Fits(List<int> responses)
    {
        var waiting = 0;
        foreach (var events in responses.Skip(1))
        {
            if (waiting > 0 && (waiting + events > bounds.SharedEventsMax || bounds.SharedBytesMax == 1))
            {
                return false;
            }

            waiting += events;
        }

        return true;
    }

    private static WatchStep Draw(WorkloadRandom draw) =>
        new(draw.Below("key", EdgeCaseKeys.Count + MaxKeys) - EdgeCaseKeys.Count, 1 + draw.Below("width", 3), Back: 0)
        {
            PrevKv = draw.Chance("prev", 30),
            NoPut = draw.Chance("noput", 10),
            NoDelete = draw.Chance("nodelete", 10),
        };

    private static KeyRange RangeOf(WatchStep watch) => EdgeCaseKeys.RangeOf(watch.Key, watch.Count);

    private static bool Covers(WatchStep first, WatchStep second)
    {
        var (outer, inner) = (RangeOf(first), RangeOf(second));
        var hasKeys = outer == inner
            || (inner.IsSingleKey
                ? outer.Contains(inner.Key)
                : !outer.IsSingleKey && outer.Key.CompareTo(inner.Key) <= 0
                    && (outer.IsUnbounded || (!inner.IsUnbounded && inner.RangeEnd.CompareTo(outer.RangeEnd) <= 0)));
        return hasKeys && (first.PrevKv || !second.PrevKv);
    }
}
