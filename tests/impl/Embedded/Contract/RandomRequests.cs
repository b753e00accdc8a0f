using Vigil.Core;

namespace Vigil.Tests.Impl.Embedded.Contract;

/// <summary>Generates requests on a few keys, with the options that need no lease.</summary>
internal sealed class RandomRequests(int seed)
{
    private readonly Random _random = new(seed);

    public Op Next(long revision, int depth = 0) => _random.Next(depth < 2 ? 10 : 7) switch
    {
        < 3 => new PutOp(Key(), Key()) { PrevKv = Sometimes(), IgnoreLease = Sometimes() },
        < 4 => new DeleteRangeOp(Range()) { PrevKv = Sometimes() },
        < 7 => Read(revision),
        _ => new TxnOp(
            [Comparison(revision)], [Next(revision, depth + 1), Next(revision, depth + 1)], [Read(revision)]),
    };

    private RangeOp Read(long revision)
    {
        return new RangeOp(Range())
        {
            Revision = Optional(),
            Limit = _random.Next(3),
            KeysOnly = Sometimes(),
            CountOnly = Sometimes(),
            SortOrder = (SortOrder)_random.Next(3),
            SortTarget = (SortTarget)_random.Next(5),
            MinModRevision = Optional(),
            MaxModRevision = Optional(),
            MinCreateRevision = Optional(),
            MaxCreateRevision = Optional(),
        };

        long Optional() => Sometimes() ? _random.NextInt64(revision + 1) : 0;
    }

    private Compare Comparison(long revision)
    {
        var compare = new Compare(Range(), (CompareTarget)_random.Next(5), (CompareResult)_random.Next(4));
        return compare.Target == CompareTarget.Value
            ? compare with { Value = Key() }
            : compare with { Number = _random.NextInt64(Sometimes() ? revision : 3) };
    }

    private KeyRange Range() => Sometimes() ? Key() : new KeyRange(Key(), Bytes.Wrap([0xff]));

    private Bytes Key() => Bytes.Wrap([(byte)(0x7d + _random.Next(6))]);

    private bool Sometimes() => _random.Next(6) == 0;
}
