using System.Collections.Immutable;

namespace Vigil.Sim.Suites;

/// <summary>A put of a unique value, or a delete if the value is null.</summary>
internal readonly record struct KeyChange(long Revision, string Key, string? Value)
{
    public override string ToString() => Value is null ? $"{Revision}: delete {Key}" : $"{Revision}: {Key}={Value}";
}

/// <summary>A revision with everything before it. The histories of an execution form a tree of these points.</summary>
internal sealed class HistoryPoint
{
    /// <summary>The prefix of the keys that consumers watch.</summary>
    public const string Watched = "watched/";

    private HistoryPoint? _previous;
    private KeyChange? _change;

    /// <summary>The beginning of every history.</summary>
    public static HistoryPoint Empty { get; } = new();

    public long Revision { get; private init; } = 1;

    /// <summary>The watched keys.</summary>
    public ImmutableSortedDictionary<string, string> Contents { get; private init; } =
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    /// <summary>This point and the earlier ones, from the newest.</summary>
    public IEnumerable<HistoryPoint> Points
    {
        get
        {
            for (var point = this; point is not null; point = point._previous)
            {
                yield return point;
            }
        }
    }

    /// <summary>The point after a write.</summary>
    public HistoryPoint After(KeyChange change) => change.Key.StartsWith(Watched, StringComparison.Ordinal)
        ? new()
        {
            _previous = this,
            _change = change,
            Revision = change.Revision,
            Contents = change.Value is null ? Contents.Remove(change.Key) : Contents.SetItem(change.Key, change.Value),
        }
        : At(change.Revision);

    /// <summary>The point at a later revision that changes no watched key.</summary>
    public HistoryPoint At(long revision) => new() { _previous = this, Revision = revision, Contents = Contents };

    /// <summary>The changes of the watched keys after a revision, in order.</summary>
    public IEnumerable<KeyChange> ChangesAfter(long revision) => Points
        .TakeWhile(point => point.Revision > revision).Select(static point => point._change).OfType<KeyChange>()
        .Reverse();
}
