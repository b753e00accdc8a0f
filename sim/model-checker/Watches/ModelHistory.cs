using Vigil.Model;
using Vigil.Server.Mapping;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;

namespace Vigil.Sim.ModelChecker;

/// <summary>A sequence of writes, with the state and the changes that the reference model gives for it.</summary>
/// <remarks>The histories of a search form a tree, so the model runs once for each sequence. Thread-safe.</remarks>
internal sealed class ModelHistory : IInterned
{
    private static readonly int KindCount = Enum.GetValues<WriteKind>().Length;

    private readonly Memo<WriteKind, ModelHistory> _successors;
    private readonly Memo<int, ModelHistory> _skips;

    /// <summary>Creates the empty history, which is the root of a tree.</summary>
    public ModelHistory() => (_successors, _skips) = (new(Extend), new(Skip));

    /// <inheritdoc/>
    public long Number { get; private init; }

    /// <summary>The changes of each revision, from revision 0.</summary>
    public IReadOnlyList<Change>[] Changes { get; private init; } = [[], []];

    /// <summary>The writes, in order, with their commands for the real store.</summary>
    public (WriteKind Kind, Core.WriteCommand Command)[] Writes { get; private init; } = [];

    /// <summary>The revision of the last write; 1 before the first write.</summary>
    public int Revision => (int)State.Revision;

    /// <summary>This history and the shorter ones that it continues.</summary>
    public IEnumerable<ModelHistory> Lineage => Previous?.Lineage.Prepend(this) ?? [this];

    private ModelHistory? Previous { get; init; }

    private State State { get; init; } = State.Initial;

    /// <summary>Returns the history after a write. The result is this history if the write changes nothing.</summary>
    public ModelHistory After(WriteKind kind) => _successors[kind];

    /// <summary>Returns the history after a skip to a revision below 64. The revisions have no changes.</summary>
    public ModelHistory SkipTo(int revision) => _skips[revision];

    /// <summary>Makes a write in a real store that has this history, and returns the new history.</summary>
    public ModelHistory Write(WriteKind kind, Core.WatchableStore store)
    {
        var next = After(kind);
        store.Apply(next.Writes[^1].Command);
        Violations.Require(
            store.CurrentRevision == next.Revision, Law.LinearizableRevisions, "A write has the wrong revision.");
        return next;
    }

    /// <summary>Reads all keys at a revision that is not in the future.</summary>
    public IReadOnlyList<KeyValue> ReadAll(long revision) =>
        ((RangeResponse)State.Step(new RangeRequest(KeyRange.All) { Revision = revision }).Response).Kvs;

    /// <summary>Describes the last write for a trace.</summary>
    public string DescribeLastWrite()
    {
        var changes = Changes[^1].Select(static change =>
            change.Type == ChangeType.Put ? $"put {change.Kv.Key} = {change.Kv.Value}" : $"delete {change.Kv.Key}");
        return $"revision {Revision}: {string.Join(", ", changes)}";
    }

    private static Core.Op ToOp(KvRequest request) => request switch
    {
        PutRequest put => ModelMapping.ToApi(put).ToOp(),
        DeleteRangeRequest delete => ModelMapping.ToApi(delete).ToOp(),
        _ => ModelMapping.ToApi((TxnRequest)request).ToOp(),
    };

    private long NumberAfter(int step) => checked((Number * (KindCount + 64)) + step + 1);

    private ModelHistory Skip(int revision)
    {
        // The model has no skips, so it writes a key that no watch covers.
        var filler = new PutRequest(Blob.Utf8("0"), Blob.Utf8(""));
        var skipped = Enumerable.Range(0, revision - Revision).ToList();
        return new ModelHistory
        {
            Number = NumberAfter(KindCount + revision),
            Previous = this,
            State = skipped.Aggregate(State, (state, _) => state.Step(filler).Next),
            Changes = [.. Changes, .. skipped.Select(static _ => Array.Empty<Change>())],
            Writes = Writes,
        };
    }

    private ModelHistory Extend(WriteKind kind)
    {
        var request = RequestOf(kind);
        var step = State.Step(request);
        return step.Changes.Count == 0 ? this : new ModelHistory
        {
            Number = NumberAfter((int)kind),
            Previous = this,
            State = step.Next,
            Changes = [.. Changes, step.Changes],
            Writes = [.. Writes, (kind, new Core.WriteCommand(ToOp(request)))],
        };
    }

    private KvRequest RequestOf(WriteKind kind)
    {
        var value = Blob.Utf8($"v{Revision + 1}");
        var putA = new PutRequest(Blob.Utf8("a"), value);
        var putB = new PutRequest(Blob.Utf8("b"), value);
        var delete = new DeleteRangeRequest(KeyRange.From(putA.Key));
        return kind switch
        {
            WriteKind.PutA => putA,
            WriteKind.PutB => putB,
            WriteKind.PutBoth => new TxnRequest { Success = [putA, putB] },
            WriteKind.DeleteBoth => delete,
            WriteKind.PutThenDelete => new TxnRequest { Success = [putA, delete] },
            _ => throw new ArgumentOutOfRangeException(nameof(kind)),
        };
    }
}
