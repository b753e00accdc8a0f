using Vigil.Model;
using Vigil.Sim.Harness;

namespace Vigil.Properties.Sequential;

/// <summary>Generates requests with any options. Comparisons use operands from the current state.</summary>
internal sealed class RequestGenerator(WorkloadRandom random, State state, KeySpan keys, long lease)
{
    public bool HasNamespace { get; init; }

    /// <param name="depth">The maximum number of nested transactions.</param>
    public KvRequest Generate(int depth = 2) => random.Below("request", depth > 0 ? 10 : 7) switch
    {
        < 2 => Put(),
        2 => Delete(),
        < 7 => Range(),
        _ => new TxnRequest
        {
            Compares = [.. Enumerable.Range(0, random.Below("compares", 3)).Select(_ => Compare())],
            Success = Branch(depth - 1),
            Failure = Branch(depth - 1),
        },
    };

    private KvRequest[] Branch(int depth) =>
        [.. Enumerable.Range(0, random.Below("operations", 4)).Select(_ => Generate(depth))];

    private PutRequest Put()
    {
        var (keepsValue, keepsLease) = (Sometimes(25), Sometimes(25));
        return new PutRequest(Key(), keepsValue || Sometimes(10) ? Blob.Empty : Blob.Utf8($"r{state.Revision}"))
        {
            PrevKv = Sometimes(50),
            IgnoreValue = keepsValue,
            IgnoreLease = keepsLease,
            Lease = !keepsLease && Sometimes(60) ? lease : 0,
        };
    }

    /// <remarks>
    /// As in etcd, the check for duplicate keys in a transaction ignores an unbounded range. A namespace gives each
    /// range an end, so the model must get a range with an end too.
    /// </remarks>
    private DeleteRangeRequest Delete()
    {
        var range = random.PartOf(random.PartOf(keys)).ToRange();
        range = HasNamespace && range.IsUnbounded ? range with { RangeEnd = Blob.Wrap([0xff]) } : range;
        return new DeleteRangeRequest(range) { PrevKv = Sometimes(50) };
    }

    private RangeRequest Range() => new(random.PartOf(keys).ToRange())
    {
        Revision = OptionalRevision(40),
        Limit = random.OptionalSize(keys.Count, percent: 50) ?? 0,
        KeysOnly = Sometimes(20),
        CountOnly = Sometimes(15),
        Serializable = Sometimes(20),
        SortOrder = Sometimes(50) ? Any<SortOrder>() : SortOrder.None,
        SortTarget = Sometimes(40) ? Any<SortTarget>() : SortTarget.Key,
        MinModRevision = OptionalRevision(12),
        MaxModRevision = OptionalRevision(12),
        MinCreateRevision = OptionalRevision(12),
        MaxCreateRevision = OptionalRevision(12),
    };

    private Compare Compare()
    {
        var key = Key();
        var pair = state.Get(key) ?? KeyValue.Tombstone(key, revision: 0);
        var range = Sometimes(60) ? random.PartOf(keys).ToRange() : KeyRange.Of(key);
        var compare = new Compare(range, Any<CompareTarget>(), Any<CompareResult>());
        return compare.Target switch
        {
            CompareTarget.Value => compare with { Value = pair.Value },
            CompareTarget.Version => compare with { Number = pair.Version },
            CompareTarget.Create => compare with { Number = pair.CreateRevision },
            CompareTarget.Mod => compare with { Number = pair.ModRevision },
            _ => compare with { Number = pair.Lease },
        };
    }

    private Blob Key() => keys.KeyAt(Sometimes(50) ? random.Size(keys.Count) - 1 : random.Below("key", keys.Count));

    private long OptionalRevision(int percent) => Sometimes(percent) ? random.Revision().In(state) : 0;

    private bool Sometimes(int percent) => random.Chance("option", percent);

    private T Any<T>()
        where T : struct, Enum => random.OneOf("value", Enum.GetValues<T>());
}
