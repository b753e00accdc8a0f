using Vigil.Model;
using Vigil.Sim.Harness.Checks;
using Vigil.Sim.Harness.Checks.History;

namespace Vigil.Properties.Sequential;

/// <summary>Compares each response of a watch with the model, and throws at the first difference.</summary>
internal sealed class ExpectedWatch(ModelHistory model, KeyRange range, long startRevision, WatchSettings settings)
{
    /// <summary>The index of the first change that is neither delivered nor known to be unwanted.</summary>
    private int _position;

    public KeyRange Range => range;

    /// <summary>The requested start revision; 0 for the next revision.</summary>
    public long StartRevision => startRevision;

    public WatchSettings Settings => settings;

    /// <summary>The first revision that is not completely delivered.</summary>
    public long Next { get; private set; } = startRevision > 0 ? startRevision : model.State.Revision + 1;

    /// <summary>Whether the watch must report a compaction before it delivers anything.</summary>
    public bool StartsCompacted { get; set; } = startRevision > 0 && startRevision < model.State.CompactRevision;

    public bool StartsInFuture => Next > model.State.Revision + 1;

    /// <summary>Whether the watch must deliver an event or an error.</summary>
    public bool IsBehind => StartsCompacted || Peek() is not null;

    /// <summary>The changes that the watch has yet to deliver.</summary>
    public IEnumerable<Change> Undelivered => model.Changes.Skip(_position).Where(IsWanted);

    /// <summary>Returns the expectation for a new watch that continues from a revision.</summary>
    public ExpectedWatch From(long revision) =>
        new(model, range, revision, settings with { SnapshotFirst = false, FromLastRevision = false });

    /// <summary>Checks a response with whole revisions.</summary>
    public void OnEvents(IEnumerable<WatchEvent> events, long headerRevision, bool hasPrevious)
    {
        var last = 0L;
        foreach (var change in events)
        {
            OnEvent(change, hasPrevious);
            last = change.Revision;
        }

        Require(last > 0 && last < Next, "delivered an empty response, or only a part of a revision");
        Require(last <= headerRevision && headerRevision <= model.State.Revision, "has a wrong header revision");
    }

    public void OnEvent(WatchEvent actual, bool hasPrevious)
    {
        Require(!StartsCompacted, "started at a compacted revision, but delivered events");
        var expected = Peek();
        if (expected is null || (expected.Type, expected.Kv) != (actual.Type, actual.Kv))
        {
            throw Violation($"delivered {actual.Kv}, but the next event is {expected?.ToString() ?? "not written"}");
        }

        // History has no previous pair for a change at or below the compacted revision.
        var isPreviousCompacted = actual.PrevKv is null && actual.Revision <= model.State.CompactRevision;
        if (actual.PrevKv != (hasPrevious ? expected.PrevKv : null) && !isPreviousCompacted)
        {
            throw Violation($"delivered {actual.Kv} with the wrong previous pair [{actual.PrevKv}]");
        }

        _position++;
        Next = Peek()?.Revision == actual.Revision ? actual.Revision : actual.Revision + 1;
    }

    public void OnProgress(long revision)
    {
        if (revision > model.State.Revision || Peek()?.Revision <= revision)
        {
            throw Violation($"reported progress at {revision} too early; its next event is [{Peek()}]");
        }

        Next = Math.Max(Next, revision + 1);
    }

    public void OnCompacted(long revision) => Require(
        Next < revision && model.Compactions.Contains(revision),
        $"reported a compaction at {revision}, but no such compaction removed history that it needs");

    /// <summary>Checks a snapshot that starts the watch or replaces compacted history.</summary>
    public void OnSnapshot(long revision, IEnumerable<KeyValue?> pairs, bool isFirst)
    {
        var isNeeded = settings.Resync && Next < Math.Min(revision + 1, model.State.CompactRevision);
        Require((isFirst && settings.SnapshotFirst) || isNeeded, "delivered a snapshot without a reason");
        Require(pairs.SequenceEqual(ContinueAfter(revision)), $"delivered a wrong snapshot at {revision}");
    }

    /// <summary>Checks the first response of a watch that starts with the most recently modified key.</summary>
    public void OnNewest(long revision, IEnumerable<KeyValue?> pairs)
    {
        var newest = ContinueAfter(revision).OrderByDescending(pair => pair.ModRevision).Take(settings.NoPut ? 0 : 1);
        Require(pairs.SequenceEqual(newest), $"did not start with the newest key at {revision}");
    }

    /// <summary>Checks a watch that has no further response.</summary>
    /// <param name="staysConnected">Whether it can't resume by itself, so it needs no earlier revision again.</param>
    public void OnIdle(bool staysConnected)
    {
        Require(!StartsCompacted, "started at a compacted revision, but reported no error");
        if (Peek() is { } missing)
        {
            throw Violation($"has a gap: it never delivered {missing}");
        }

        Next = staysConnected ? Math.Max(Next, model.State.Revision + 1) : Next;
    }

    public void Require(bool holds, string problem)
    {
        if (!holds)
        {
            throw Violation(problem);
        }
    }

    private BrokenException Violation(string problem) => new($"The watch of {range}, at revision {Next}, {problem}.");

    private IEnumerable<KeyValue> ContinueAfter(long revision)
    {
        Require(revision <= model.State.Revision, "read its range at a future revision");
        (Next, _position, StartsCompacted) = (revision + 1, 0, false);
        return model.LiveAt(range, revision);
    }

    private Change? Peek()
    {
        _position = Math.Max(_position, model.CountChangesBefore(Next));
        while (_position < model.Changes.Count && !IsWanted(model.Changes[_position]))
        {
            _position++;
        }

        return _position < model.Changes.Count ? model.Changes[_position] : null;
    }

    private bool IsWanted(Change change) => change.Revision >= Next
        && !(change.Type == ChangeType.Put ? settings.NoPut : settings.NoDelete)
        && range.Contains(change.Kv.Key);
}
