using FsCheck;
using FsCheck.Fluent;
using Vigil.Core;
using static Vigil.Properties.Store.Draws;

namespace Vigil.Properties.Store;

/// <summary>Generates commands of every kind.</summary>
internal static class RandomCommands
{
    private static readonly Gen<bool> Flag = Chance(25);

    private static readonly Gen<long> Number =
        Gen.Frequency((4, Gen.Elements(0, -1, long.MaxValue, long.MinValue)), (2, Between(0, 4999)));

    private static readonly Gen<Bytes> Key = Gen.Choose(0, 5).Select(Bytes (number) => $"k{number}");

    private static readonly Gen<Bytes> Text = Gen.Frequency(
        (1, Gen.Constant(Bytes.Empty)),
        (1, Gen.Choose(1, 300).Select(length => Bytes.Wrap(new byte[length]))),
        (3, Gen.Choose(0, 999).Select(Bytes (number) => $"v{number}")));

    private static readonly Gen<KeyRange> Keys = Gen.OneOf(
        Gen.Constant(KeyRange.All),
        Gen.Constant(KeyRange.Prefix("k")),
        Key.Zip(Key, (from, end) => new KeyRange(from, end)),
        Key.Select(key => KeyRange.Exact(key)));

    private static readonly Gen<Op> Put = Key.Zip(Text, (key, value) => new PutOp(key, value))
        .Zip(Between(1, 4).Sometimes(33), (put, lease) => put with { Lease = lease })
        .Zip(Flag, (put, prevKv) => put with { PrevKv = prevKv })
        .Zip(Flag, (put, ignoreValue) => put with { IgnoreValue = ignoreValue })
        .Zip(Flag, Op (put, ignoreLease) => put with { IgnoreLease = ignoreLease });

    private static readonly Gen<Op> Delete =
        Keys.Zip(Flag, Op (keys, prevKv) => new DeleteRangeOp(keys) { PrevKv = prevKv });

    private static readonly Gen<Op> Get = Keys.Select(keys => new RangeOp(keys))
        .Zip(Flag, (get, keysOnly) => get with { KeysOnly = keysOnly })
        .Zip(Flag, (get, countOnly) => get with { CountOnly = countOnly })
        .Zip(Between(0, 39).Sometimes(25), (get, revision) => get with { Revision = revision })
        .Zip(Between(0, 2), (get, limit) => get with { Limit = limit })
        .Zip(Any<SortOrder>(), (get, order) => get with { SortOrder = order })
        .Zip(Any<SortTarget>(), (get, target) => get with { SortTarget = target })
        .Zip(Number, (get, least) => get with { MinModRevision = least })
        .Zip(Number, (get, most) => get with { MaxModRevision = most })
        .Zip(Number, (get, least) => get with { MinCreateRevision = least })
        .Zip(Number, Op (get, most) => get with { MaxCreateRevision = most });

    private static readonly Gen<Compare> Compare =
        from keys in Keys
        from target in Any<CompareTarget>()
        from result in Any<CompareResult>()
        from number in Number
        from value in Text
        select new Compare(keys, target, result) { Number = number, Value = value };

    /// <summary>Any command.</summary>
    public static Gen<StoreCommand> Command { get; } = Gen.Frequency(
        (1, Between(0, 39).Select(StoreCommand (revision) => new CompactCommand(revision))),
        (1, Between(1, 4).Zip(Number, StoreCommand (lease, seconds) => new GrantLeaseCommand(lease, seconds))),
        (1, Between(0, 4).Select(StoreCommand (lease) => new RevokeLeaseCommand(lease))),
        (5, Gen.Frequency((1, Txn(depth: 3)), (1, Delete), (3, Put))
            .Select(StoreCommand (op) => new WriteCommand(op))));

    private static Gen<Op> Txn(int depth)
    {
        var branch = (depth > 0 ? Gen.OneOf(Put, Delete, Get, Txn(depth - 1)) : Gen.OneOf(Put, Delete, Get)).UpTo(3);
        return Compare.UpTo(2).Zip(
            branch.Two(), Op (compares, branches) => new TxnOp(compares, branches.Item1, branches.Item2));
    }
}
