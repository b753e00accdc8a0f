using Grpc.Core;
using Vigil.Api;
using Vigil.Server;
using Xunit;
using static Vigil.Tests.Impl.Server.ServedMember;

namespace Vigil.Tests.Impl.Server;

/// <summary>The KV service, called through Grpc.Core.Testing. Codes and texts are etcd's.</summary>
public sealed class KvServiceTests : IDisposable
{
    private const string Compacted = "etcdserver: mvcc: required revision has been compacted";
    private const string Future = "etcdserver: mvcc: required revision is a future revision";

    private readonly ServedMember _member = new(new ServerLimits { RequestBytesMax = 2000, QuotaBytes = 1000 });

    [Fact]
    public async Task Exactly_the_revisions_from_the_compacted_to_the_newest_can_be_read()
    {
        await _member.PutAsync("x", "y", "z");
        Assert.Equal("x", await GetAsync(2));
        await _member.CompactAsync(3);

        await AssertFailsAsync(StatusCode.OutOfRange, Compacted, GetAsync(2));
        await AssertFailsAsync(StatusCode.OutOfRange, Compacted, TxnAsync(new RequestOp { RequestRange = At(2) }));
        Assert.Equal(("y", "z"), (await GetAsync(3), await GetAsync(4)));
        await AssertFailsAsync(StatusCode.OutOfRange, Future, GetAsync(5));
    }

    [Theory]
    [InlineData(2, Compacted)]
    [InlineData(3, Compacted)]
    [InlineData(5, Future)]
    public async Task A_compaction_that_is_repeated_or_in_the_future_is_refused(long revision, string text)
    {
        await _member.PutAsync("x", "y", "z");
        await _member.CompactAsync(3);
        await AssertFailsAsync(StatusCode.OutOfRange, text, _member.CompactAsync(revision));
        Assert.Equal("y", await GetAsync(3));
    }

    [Theory]
    [InlineData("""{ }""", StatusCode.InvalidArgument, "key is not provided")]
    [InlineData("""{ "key": "YQ==", "ignoreValue": true }""", StatusCode.InvalidArgument, "key not found")]
    [InlineData(
        """{ "key": "YQ==", "value": "YQ==", "ignoreValue": true }""", StatusCode.InvalidArgument, "value is provided")]
    [InlineData(
        """{ "key": "YQ==", "lease": 7, "ignoreLease": true }""", StatusCode.InvalidArgument, "lease is provided")]
    [InlineData("""{ "key": "YQ==", "lease": 7 }""", StatusCode.NotFound, "requested lease not found")]
    public Task An_invalid_put_is_refused(string put, StatusCode code, string text) =>
        AssertRefusedAsync(code, text, _member.Kv.Put(PutRequest.Parser.ParseJson(put), Context()));

    [Theory]
    [InlineData(2000, StatusCode.InvalidArgument, "request is too large")]
    [InlineData(1000, StatusCode.ResourceExhausted, "mvcc: database space exceeded")]
    public Task A_put_beyond_a_limit_is_refused(int bytes, StatusCode code, string text) =>
        AssertRefusedAsync(code, text, _member.PutAsync(new string('x', bytes)));

    [Theory]
    [InlineData(2, "duplicate key given in txn request")]
    [InlineData(129, "too many operations in txn request")]
    public Task An_invalid_transaction_is_refused(int puts, string text) => AssertRefusedAsync(
        StatusCode.InvalidArgument,
        text,
        TxnAsync([.. Enumerable.Repeat(new RequestOp { RequestPut = new PutRequest { Key = Utf8("a") } }, puts)]));

    public void Dispose() => _member.Dispose();

    private static RangeRequest At(long revision) => new() { Key = Utf8("a"), Revision = revision };

    private async Task<string> GetAsync(long revision) =>
        Assert.Single((await _member.Kv.Range(At(revision), Context())).Kvs).Value.ToStringUtf8();

    private Task<TxnResponse> TxnAsync(params RequestOp[] ops) =>
        _member.Kv.Txn(new TxnRequest { Success = { ops } }, Context());

    /// <summary>Asserts that a write to a new store fails, and changes nothing.</summary>
    private async Task AssertRefusedAsync(StatusCode code, string text, Task write)
    {
        await AssertFailsAsync(code, $"etcdserver: {text}", write);
        var range = await _member.Kv.Range(At(0), Context());
        Assert.Equal((1, 0), (range.Header.Revision, range.Count));
    }
}
