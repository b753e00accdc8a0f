namespace Vigil.Replica;

/// <summary>
/// Counts refused messages and skipped entries, and reports them at a bounded rate: a flood of forged messages must
/// not flood the log as well. Thread-safe.
/// </summary>
/// <param name="time">The clock; only monotonic time matters.</param>
/// <param name="onForged">See <see cref="NodeParts.OnForged"/>.</param>
internal sealed class PeerRefusals(TimeProvider time, Action<string, bool>? onForged)
{
    private readonly LineRate _lines = new(time, maxLines: 1, TimeSpan.FromSeconds(10));
    private long _count;
    private long _skipped;

    /// <summary>The number of refused messages.</summary>
    public long Count => Interlocked.Read(ref _count);

    /// <summary>The number of log entries that were skipped because they can't be decoded.</summary>
    public long Skipped => Interlocked.Read(ref _skipped);

    /// <summary>Counts and reports a refused message.</summary>
    /// <param name="reason">The reason for the refusal.</param>
    /// <param name="isForged">
    /// True if no correct member sends such a message; false if its sender is unknown, or this member.
    /// </param>
    public void Add(string reason, bool isForged)
    {
        Interlocked.Increment(ref _count);
        Report($"a message to the peer port was rejected: {reason}", isForged);
    }

    /// <summary>Counts and reports a skipped log entry, which every member skips.</summary>
    public void Skip(long index, string reason)
    {
        Interlocked.Increment(ref _skipped);
        Report($"entry {index} of the WAL can't be applied, and every member skips it: {reason}", isForged: true);
    }

    /// <summary>Reports a member whose peer URLs in the log are all unusable.</summary>
    public void Unreachable(ulong member, string reason) =>
        Report($"member {member:x} has no peer URL that can be used: {reason}", isForged: true);

    private void Report(string text, bool isForged)
    {
        if (_lines.Take() is { } leftOut)
        {
            onForged?.Invoke(leftOut == 0 ? text : $"{text} ({leftOut} earlier messages suppressed)", isForged);
        }
    }
}
