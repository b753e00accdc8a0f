using Vigil.Model;
using Xunit;

namespace Vigil.Tests.Sim.ModelWatch;

/// <summary>The comparison of two responses notices each field, and names it.</summary>
public sealed class DifferenceTests
{
    private static readonly KeyValue Pair = new(Blob.Utf8("a"), Blob.Utf8("1"), 2, 2, 1);
    private static readonly RangeResponse Range = new(2, [Pair], Count: 1, More: false);
    private static readonly DeleteRangeResponse Delete = new(3, Deleted: 1, [Pair]);
    private static readonly TxnResponse Txn = new(2, Succeeded: true, [Range]);

    [Fact]
    public void Equal_contents_have_no_difference() =>
        Assert.Null(Difference.Of(Txn, Txn with { Responses = [Range with { Kvs = [Pair with { }] }] }));

    [Fact]
    public void Only_a_nested_transaction_may_lack_its_revision()
    {
        var withoutHeader = Txn with { Revision = 0 };
        Assert.Null(Difference.Of(Txn with { Responses = [Txn] }, Txn with { Responses = [withoutHeader] }));
        Differs("Revision is 0", Txn, withoutHeader);
    }

    [Fact]
    public void Each_field_is_named()
    {
        Differs("Revision is 3 instead of 2", Range, Range with { Revision = 3 });
        Differs("Count is 2 instead of 1", Range, Range with { Count = 2 });
        Differs("More is True instead of False", Range, Range with { More = true });
        Differs("Kvs[1] is a=1", Range, Range with { Kvs = [Pair, Pair] });
        Differs("PrevKv is missing", new PutResponse(3, Pair), new PutResponse(3, null));
        Differs("Deleted is 0 instead of 1", Delete, Delete with { Deleted = 0 });
        Differs("PrevKvs[0].Lease is 1", Delete, Delete with { PrevKvs = [Pair with { Lease = 1 }] });
        Differs("Succeeded is False", Txn, Txn with { Succeeded = false });
        Differs("Responses[0], Revision is 0", Txn, Txn with { Responses = [Range with { Revision = 0 }] });
        Differs("Responses[0] is missing", Txn, Txn with { Responses = [] });
        Differs("Seconds = 3", new LeaseKeepAliveResponse(2, 2), new LeaseKeepAliveResponse(2, 3));
        Differs("Error = Compacted", Range, new RefusedResponse(ModelError.Compacted));
    }

    private static void Differs(string text, Response expected, Response actual) =>
        Assert.Contains(text, Difference.Of(expected, actual), StringComparison.Ordinal);
}
