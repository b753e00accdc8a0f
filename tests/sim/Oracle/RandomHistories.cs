using FsCheck;
using FsCheck.Fluent;
using Vigil.Model;
using static Vigil.Tests.Sim.Oracle.HistoryScript;

namespace Vigil.Tests.Sim.Oracle;

/// <summary>
/// Generates small histories of a correct store with concurrent clients, optionally with one wrong answer.
/// </summary>
internal static class RandomHistories
{
    private static readonly Blob[] Keys = [Blob.Utf8("a"), Blob.Utf8("b")];

    private static readonly Gen<Blob> Key = Gen.Elements(Keys);

    private static readonly Gen<bool> Flag = Gen.Elements(false, true);

    private static readonly Gen<bool> Rarely = Gen.Elements(false, false, false, true);

    private static readonly Gen<Blob> CommonValue = Gen.Elements(Blob.Utf8("v0"), Blob.Utf8("v1"));

    /// <summary>A number that the script reduces to one of the revisions that exist by then.</summary>
    private static readonly Gen<int> Revision = Gen.Choose(0, 9999);

    /// <summary>Exponentially distributed, so that each waiting call is equally likely to go on next.</summary>
    private static readonly Gen<int> Delay = Gen.Choose(1, 9999).Select(n => 1 + (int)(-1000 * Math.Log(n / 1e4)));

    private static readonly Gen<Request> AnyRequest = Gen.Frequency(
        (3, Key.SelectMany(Put).Select(Request (put) => put)),
        (1, Key.SelectMany(Put).Select(Request (put) => put with { Value = Blob.Empty, IgnoreValue = true })),
        (2, Key.Select(Request (key) => new RangeRequest(KeyRange.Of(key)))),
        (1, Revision.Zip(
            Flag, Request (at, keysOnly) => new RangeRequest(KeyRange.All) { Revision = at, KeysOnly = keysOnly })),
        (2, Gen.OneOf(Key.Select(KeyRange.Of), Gen.Constant(KeyRange.All))
            .Zip(Flag, Request (keys, prevKv) => new DeleteRangeRequest(keys) { PrevKv = prevKv })),
        (1, Put(Keys[0]).Zip(Put(Keys[1]), Request (first, second) => new TxnRequest { Success = [first, second] })),
        (2, Key.SelectMany(CompareAndSwap)));

    private static readonly Gen<Corruption?> WrongAnswer =
        from move in Gen.Elements(-1, 0, 1)
        from isOfRevision in Flag
        from key in Key
        from value in CommonValue
        from revision in Gen.Choose(2, 5)
        select move == 0 ? null : new Corruption(move, isOfRevision, new KeyValue(key, value, 2, revision, 1));

    private static readonly Gen<Watch> AnyWatch =
        from keys in Gen.OneOf(Key.Select(KeyRange.Of), Gen.Constant(KeyRange.All))
        from start in Revision
        from until in Revision
        from prevKv in Flag
        from noPut in Rarely
        from noDelete in Rarely
        select new Watch(
            new WatchRequest(keys) { StartRevision = start, PrevKv = prevKv, NoPut = noPut, NoDelete = noDelete },
            until);

    /// <summary>Scripts that shrink by losing calls and watches.</summary>
    /// <param name="calls">The number of calls.</param>
    /// <param name="isCorrupted">Whether to change one answer.</param>
    /// <param name="watches">The number of correct watches, over any keys and revisions.</param>
    public static Arbitrary<HistoryScript> Of(Gen<int> calls, Gen<bool> isCorrupted, Gen<int> watches) => Arb.From(
        from lostPercent in Gen.Elements(0, 20, 40)
        from mayBeWrong in isCorrupted
        from called in calls.SelectMany(count => AnyCall(lostPercent, mayBeWrong).ArrayOf(count))
        from watched in watches.SelectMany(count => AnyWatch.ArrayOf(count))
        from areValuesUnique in Flag
        from isEndKnown in Flag
        select new HistoryScript(called, watched, areValuesUnique, isEndKnown),
        script => WithoutOne(script.Watches).Select(fewer => script with { Watches = fewer })
            .Concat(WithoutOne(script.Calls).Select(fewer => script with { Calls = fewer })));

    private static IEnumerable<T[]> WithoutOne<T>(T[] items) =>
        items.Select(T[] (_, index) => [.. items[..index], .. items[(index + 1)..]]);

    private static Gen<Call> AnyCall(int lostPercent, bool mayBeWrong) =>
        from request in AnyRequest
        from delays in Delay.Three()
        from fate in Gen.Choose(0, 99)
        from wrong in mayBeWrong ? WrongAnswer : Gen.Constant<Corruption?>(null)
        select new Call(request, delays.Item1 / 2, delays.Item2, fate < lostPercent ? null : delays.Item3, wrong);

    private static Gen<PutRequest> Put(Blob key) =>
        CommonValue.Zip(Flag, (value, prevKv) => new PutRequest(key, value) { PrevKv = prevKv });

    private static Gen<Request> CompareAndSwap(Blob key) =>
        from compare in Gen.OneOf(
            CommonValue.Select(
                value => new Compare(KeyRange.Of(key), CompareTarget.Value, CompareResult.Equal, 0, value)),
            Revision.Select(at => new Compare(KeyRange.Of(key), CompareTarget.Mod, CompareResult.Equal, at)))
        from put in Put(key)
        from reads in Flag
        select (Request)new TxnRequest
        {
            Compares = [compare],
            Success = [put],
            Failure = reads ? [new RangeRequest(KeyRange.Of(key))] : [],
        };
}
