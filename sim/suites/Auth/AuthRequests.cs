using Google.Protobuf;
using Vigil.Api;

namespace Vigil.Sim.Suites;

/// <summary>
/// Draws the requests of users over only a few keys, so that permissions often change in the middle of a range.
/// </summary>
internal sealed class AuthRequests(Func<string, int, int> below)
{
    /// <summary>The lease that exists at the beginning, until a user ends it.</summary>
    public const long Lease = 77;

    /// <summary>
    /// The key attached to it. It sorts before all other keys, so that no range contains it and only the end of the
    /// lease deletes it.
    /// </summary>
    public const string Leased = "!";

    private const string Letters = "abcd";
    private static readonly ByteString Zero = ByteString.CopyFrom(0);

    /// <summary>Draws a request.</summary>
    public AuthRequest Next()
    {
        switch (below("request", 12))
        {
            case 0:
                return AuthOperatorCalls.Of(below("call", AuthOperatorCalls.Count));
            case 1:
                return AuthRequest.OfLease(Lease, Leased);
            case 2 when below("ends", 4) == 3:
                return AuthRequest.OfRevocation(Lease, Leased);
            case 3 or 4:
                return Watch();
            default:
                return AuthRequest.Of(Op(depth: 0));
        }
    }

    /// <summary>Draws a watch, the only request whose permissions a member checks on its own.</summary>
    public AuthRequest Watch()
    {
        var (key, end) = Range();
        return AuthRequest.OfWatch(new KeyValue { Key = key }, end);
    }

    /// <summary>Draws a single key, a range of several, or all keys from one on.</summary>
    public (ByteString Key, ByteString End) Range()
    {
        var first = below("key", Letters.Length);
        var last = below("end", Letters.Length + 2);
        var end = last == Letters.Length + 1 ? Zero : last <= first ? ByteString.Empty : Key(last);
        return (Key(first), end);
    }

    private RequestOp Op(int depth)
    {
        switch (below("op", depth < 2 ? 8 : 5))
        {
            case 0 when below("leased", 2) == 1:
                return new RequestOp { RequestTxn = PutOnLease() };
            case 0 or 1:
                return new RequestOp { RequestPut = Put() };
            case 2 or 3:
                var (key, end) = Range();
                return new RequestOp { RequestRange = new RangeRequest { Key = key, RangeEnd = end } };
            case 4:
                var (from, to) = Range();
                var delete = new DeleteRangeRequest { Key = from, RangeEnd = to, PrevKv = below("prev", 2) == 1 };
                return new RequestOp { RequestDeleteRange = delete };
            default:
                return new RequestOp { RequestTxn = Txn(depth) };
        }
    }

    private PutRequest Put() => new()
    {
        Key = Key(below("key", Letters.Length)),
        Value = ByteString.CopyFromUtf8("value"),
        PrevKv = below("prev", 3) == 2,
    };

    /// <remarks>
    /// The put is never executed, so that the lease's keys stay known, but the user still needs permission for it.
    /// </remarks>
    private TxnRequest PutOnLease()
    {
        var put = Put();
        put.Lease = Lease;
        return new TxnRequest
        {
            Compare = { new Compare { Key = put.Key, Target = Compare.Types.CompareTarget.Version, Version = -1 } },
            Success = { new RequestOp { RequestPut = put } },
        };
    }

    /// <remarks>Each branch has a single operation, so no key can be put twice.</remarks>
    private TxnRequest Txn(int depth)
    {
        var txn = new TxnRequest();
        if (below("compares", 2) == 1)
        {
            var (key, end) = Range();
            txn.Compare.Add(new Compare { Key = key, RangeEnd = end, Target = Compare.Types.CompareTarget.Version });
        }

        txn.Success.Add(Op(depth + 1));
        if (below("else", 2) == 1)
        {
            txn.Failure.Add(Op(depth + 1));
        }

        return txn;
    }

    private static ByteString Key(int place) => ByteString.CopyFromUtf8(((char)(Letters[0] + place)).ToString());
}
