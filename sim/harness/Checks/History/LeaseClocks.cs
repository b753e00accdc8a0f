using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>Tracks until when each lease must exist, according to the responses that clients received.</summary>
/// <remarks>
/// An acknowledged grant or renewal took effect no earlier than it was called, so the lease lives for at least its
/// TTL from that call on. After that, the store may delete it at any moment.
/// </remarks>
/// <param name="drift">How fast the clock that measures the leases runs, in parts per thousand above real time.</param>
internal sealed class LeaseClocks(int drift)
{
    /// <summary>By lease ID: the grants that may have taken effect and may not have expired.</summary>
    private readonly SortedDictionary<long, List<Clock>> _clocks = [];

    /// <summary>Records the call of a grant, which may take effect from now on, regardless of its response.</summary>
    public void Note(Operation operation)
    {
        if (operation.Request is LeaseGrantRequest grant)
        {
            var seconds = Math.Clamp(grant.Seconds, LeaseGrantRequest.MinSeconds, LeaseGrantRequest.SecondsMax);
            ClocksOf(grant.Id).Add(new Clock(operation) { Until = End(seconds, operation.InvokedAt) });
        }
    }

    /// <summary>Records the response to a grant or renewal.</summary>
    public void Note(Operation operation, Outcome outcome)
    {
        if (operation.Request is LeaseKeepAliveRequest keep
            && outcome.Response is LeaseKeepAliveResponse { Seconds: > 0 } kept)
        {
            Renew(ClocksOf(keep.Id), operation, End(kept.Seconds, operation.InvokedAt));
        }
        else if (operation.Request is LeaseGrantRequest grant && _clocks.TryGetValue(grant.Id, out var clocks)
            && clocks.Count > 1)
        {
            // A refused grant has no TTL to measure. A successful one means that every lease granted before its call
            // had ended.
            clocks.RemoveAll(outcome.IsOk
                ? clock => clock.Grant is { Outcome.IsOk: true } before && before.Returned < operation.Invoked
                : clock => clock.Grant == operation && !outcome.IsUnknown);
        }
    }

    /// <summary>Whether a lease would end earlier than a response promised, if a member gave it so much time.</summary>
    /// <param name="id">The ID of the lease.</param>
    /// <param name="seconds">Its TTL, which tells it from another grant of the ID.</param>
    /// <param name="left">The time, by the member's clock.</param>
    /// <param name="now">The current time.</param>
    public bool IsTooShort(long id, long seconds, TimeSpan left, TimeSpan now) =>
        _clocks.GetValueOrDefault(id) is [{ Grant.Outcome.Response: LeaseGrantResponse granted } clock]
        && granted.Seconds == seconds
        && (clock.Until - now).TotalMilliseconds > Math.Max(0, left.TotalMilliseconds * 1000 / (1000 + drift)) + 1;

    /// <summary>
    /// Removes and returns the leases that may have expired at <paramref name="now"/>. Each grant is returned once.
    /// </summary>
    public List<long> TakeExpired(TimeSpan now)
    {
        var over = new List<long>();
        foreach (var (id, clocks) in _clocks)
        {
            for (var left = clocks.RemoveAll(clock => clock.Until <= now); left > 0; left--)
            {
                over.Add(id);
            }
        }

        return over;
    }

    /// <summary>
    /// Applies a renewal. If several grants may be the renewed one, the time of none can be extended. The same holds
    /// when the only remaining grant had not returned when the renewal was called, because the renewal may have
    /// reached an earlier one.
    /// </summary>
    private static void Renew(List<Clock> clocks, Operation renewal, TimeSpan until)
    {
        if (clocks.Count == 0)
        {
            clocks.Add(new Clock(null));
        }

        if (clocks.Count == 1 && clocks[0].Until < until
            && (clocks[0].Grant is not { } grant || grant.Returned < renewal.Invoked))
        {
            clocks[0].Until = until;
        }
    }

    private List<Clock> ClocksOf(long id)
    {
        if (!_clocks.TryGetValue(id, out var clocks))
        {
            _clocks.Add(id, clocks = []);
        }

        return clocks;
    }

    private TimeSpan End(long seconds, TimeSpan from) =>
        from + new TimeSpan((long)((Int128)seconds * TimeSpan.TicksPerSecond * 1000 / (1000 + drift)));

    /// <summary>
    /// The clock of one grant. Without a grant, it belongs to a lease that was renewed although it may have expired.
    /// </summary>
    private sealed class Clock(Operation? grant)
    {
        public Operation? Grant => grant;

        public TimeSpan Until { get; set; }
    }
}
