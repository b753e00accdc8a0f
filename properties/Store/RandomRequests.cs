using FsCheck;
using FsCheck.Fluent;
using Vigil.Model;
using static Vigil.Properties.Store.Draws;

namespace Vigil.Properties.Store;

/// <summary>Generates requests with every option, over few keys, so that they interact.</summary>
/// <remarks>Their revisions lie around <see cref="RequestSequence.Newest"/>.</remarks>
internal static class RandomRequests
{
    private const int Newest = RequestSequence.Newest;

    private static readonly Gen<long> Lease = Between(1, 4);

    private static readonly Gen<long> Revision = Between(Newest - 6, Newest + 2);

    private static readonly Gen<Blob> Key = Either(
        2,
        Gen.Constant(Blob.Empty),
        Gen.Choose('a', 'e').Zip(
            Chance(30), (letter, isLong) => Blob.Wrap(isLong ? [(byte)letter, 0xff] : [(byte)letter])));

    /// <summary>Mostly values that occur once, and some that comparisons and sorting find equal.</summary>
    private static readonly Gen<Blob> Value =
        Either(30, Gen.Choose(0, 2), Gen.Choose(3, 999_999)).Select(number => Blob.Utf8($"v{number}"));

    private static readonly Gen<KeyRange> Keys = Gen.OneOf(
        Gen.Constant(KeyRange.All),
        Key.Select(KeyRange.From),
        Key.Select(KeyRange.Prefix),
        Key.Zip(Key, (from, end) => new KeyRange(from, end)),
        Key.Select(KeyRange.Of),
        Key.Select(KeyRange.Of));

    private static readonly Gen<KvRequest> Put =
        from key in Key
        from prevKv in Chance(50)
        from ignoreValue in Chance(10)
        from ignoreLease in Chance(10)
        from value in ignoreValue ? Value.Sometimes(10) : Value
        from lease in Lease.Sometimes(ignoreLease ? 10 : 25)
        select (KvRequest)new PutRequest(key, value)
        {
            PrevKv = prevKv,
            IgnoreValue = ignoreValue,
            IgnoreLease = ignoreLease,
            Lease = lease,
        };

    private static readonly Gen<KvRequest> Delete =
        Keys.Zip(Chance(50), KvRequest (keys, prevKv) => new DeleteRangeRequest(keys) { PrevKv = prevKv });

    private static readonly Gen<KvRequest> Range = Keys.Select(keys => new RangeRequest(keys))
        .Zip(Revision.Sometimes(50), (range, revision) => range with { Revision = revision })
        .Zip(Between(0, 2).Sometimes(30), (range, limit) => range with { Limit = limit })
        .Zip(Chance(20), (range, keysOnly) => range with { KeysOnly = keysOnly })
        .Zip(Chance(10), (range, countOnly) => range with { CountOnly = countOnly })
        .Zip(Any<SortOrder>(), (range, order) => range with { SortOrder = order })
        .Zip(Any<SortTarget>(), (range, target) => range with { SortTarget = target })
        .Zip(Recent(4).Sometimes(15), (range, least) => range with { MinModRevision = least })
        .Zip(Recent(4).Sometimes(15), (range, most) => range with { MaxModRevision = most })
        .Zip(Recent(8).Sometimes(15), (range, least) => range with { MinCreateRevision = least })
        .Zip(Recent(8).Sometimes(15), KvRequest (range, most) => range with { MaxCreateRevision = most });

    private static readonly Gen<Compare> Compare =
        from keys in Keys
        from target in Any<CompareTarget>()
        from result in Any<CompareResult>()
        from number in target is CompareTarget.Version or CompareTarget.Lease ? Between(0, 2) : Recent(4)
        from value in Value
        select new Compare(keys, target, result, number, value);

    private static readonly Gen<Request> Request = Gen.Frequency(
        (19, Gen.Frequency((8, Put), (2, Delete), (4, Range), (5, Txn(depth: 2))).Select(Request (kv) => kv)),
        (1, Revision.Select(Request (revision) => new CompactRequest(revision))),
        (1, Lease.Zip(
            Either(10, Gen.Constant(LeaseGrantRequest.SecondsMax + 1), Between(0, 3)),
            Request (lease, seconds) => new LeaseGrantRequest(lease, seconds))),
        (1, Lease.Select(Request (lease) => new LeaseGrantRequest(lease, 60))),
        (1, Lease.Select(Request (lease) => new LeaseRevokeRequest(lease))),
        (1, Lease.Select(Request (lease) => new LeaseKeepAliveRequest(lease))));

    /// <summary>Sequences of that many requests.</summary>
    public static Gen<RequestSequence> Sequence(int length) =>
        Request.ArrayOf(length).Select(requests => new RequestSequence(requests));

    private static Gen<long> Recent(int back) => Between(Newest - back, Newest);

    private static Gen<KvRequest> Txn(int depth)
    {
        var branch = Gen.Frequency((4, Put), (1, Delete), (3, Range), (2, depth > 0 ? Txn(depth - 1) : Put)).UpTo(4);
        return Compare.UpTo(2).Zip(branch.Two(), KvRequest (compares, branches) =>
            new TxnRequest { Compares = compares, Success = branches.Item1, Failure = branches.Item2 });
    }
}
