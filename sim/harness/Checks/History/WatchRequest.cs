using Vigil.Model;

namespace Vigil.Sim.Harness.Checks.History;

/// <summary>The parameters of a watch as its user requested it.</summary>
/// <param name="Range">The keys to watch. As in etcd, an empty key means a single zero byte.</param>
public sealed record WatchRequest(KeyRange Range)
{
    /// <summary>The first revision to deliver; 0 for changes after the watch is created.</summary>
    public long StartRevision { get; init; }

    /// <summary>Whether to deliver the previous pair with each event.</summary>
    public bool PrevKv { get; init; }

    /// <summary>Whether to filter out puts.</summary>
    public bool NoPut { get; init; }

    /// <summary>Whether to filter out deletions.</summary>
    public bool NoDelete { get; init; }

    /// <summary>
    /// True when the client may share a server watch that started earlier. The watch can then receive events that the
    /// server has compacted since.
    /// </summary>
    public bool MayShare { get; init; }

    /// <summary>True when a change of this type to this key should be delivered.</summary>
    public bool Wants(ChangeType type, Blob key)
    {
        if (type == ChangeType.Put ? NoPut : NoDelete)
        {
            return false;
        }

        if (!Range.Key.IsEmpty)
        {
            return Range.Contains(key);
        }

        return new KeyRange(KeyRange.All.Key, Range.RangeEnd).Contains(key);
    }

    /// <summary>A readable form for reports.</summary>
    public override string ToString() =>
        StartRevision == 0 ? $"watch {Range} from now" : $"watch {Range} from {StartRevision}";
}
