using Grpc.Core;
using Microsoft.Extensions.Time.Testing;
using Vigil.Api;
using Vigil.Core;
using Vigil.Replica;
using Vigil.Seams.Hosting;
using Vigil.Server;
using Xunit;
using static Vigil.Tests.Impl.Server.ServedMember;

namespace Vigil.Tests.Impl.Server;

/// <summary>A server's automatic compaction waits for a streamed range, as long as the server has room.</summary>
public sealed class AutoCompactionTests
{
    private const int Keys = 50;

    [Theory]
    [InlineData(1_000_000, 1, true)]
    [InlineData(1_000_000, 61, false)]
    [InlineData(30_000, 1, false)]
    public async Task A_streamed_range_holds_its_revision(long quota, int minutesPerPart, bool isComplete)
    {
        var (clock, store) = (new FakeTimeProvider(), new WatchableStore());
        using var assembly = new MemberAssembly(
            new MemberSeams(clock, new OsEntropy(), new PoolSpawner(), (_, e) => throw e),
            new ServerIdentity(1, 1),
            store,
            new ServerLimits { QuotaBytes = quota },
            compaction: null,
            log: null,
            new AuthOptions(),
            CancellationToken.None);
        var compactor = new Compactor(assembly.Member, new RevisionCompaction(1), clock);
        Rewrite();
        var client = new Client(async () =>
        {
            Rewrite();
            await compactor.EvaluateAsync(isStart: false, CancellationToken.None);
            clock.Advance(TimeSpan.FromMinutes(minutesPerPart));
        });

        var request = new RangeRequest { Key = Utf8("k"), RangeEnd = Utf8("l") };
        var failure = await Record.ExceptionAsync(() => assembly.Services.Kv.RangeStream(request, client, Context()));
        await compactor.EvaluateAsync(isStart: false, CancellationToken.None);

        Assert.Equal(isComplete, client.Pairs == Keys);
        Assert.Equal(isComplete ? null : StatusCode.OutOfRange, ((RpcException?)failure)?.StatusCode);
        Assert.Equal(store.CurrentRevision - 1, store.CompactRevision);

        void Rewrite() => Enumerable.Range(0, Keys).ToList().ForEach(key => store.Put(new PutOp($"k{key}", "")));
    }

    private sealed class Client(Func<Task> onPart) : IServerStreamWriter<RangeStreamResponse>
    {
        public int Pairs { get; private set; }

        public WriteOptions? WriteOptions { get; set; }

        public Task WriteAsync(RangeStreamResponse message)
        {
            Pairs += message.RangeResponse.Kvs.Count;
            return onPart();
        }
    }
}
