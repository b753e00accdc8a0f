using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Sim.Harness;
using Xunit;

namespace Vigil.Tests.Impl.Node;

/// <summary>Small requests and slow clients can't make a member hold many large values.</summary>
public sealed class LargeValueTests
{
    [Theory]
    [InlineData(5, true)]
    [InlineData(7, false)]
    public void A_transaction_may_keep_values_of_an_eighth_of_the_largest_answer(int keys, bool isServed)
    {
        var stage = new ClusterStage(
            new WorldOptions { Members = 1, SnapshotAfterBytes = 300 },
            static plan => plan with { Store = plan.Store with { AnswerBytesMax = 1_000_000 } });
        stage.Run(async () =>
        {
            var request = new TxnRequest();
            for (var i = 0; i < keys; i++)
            {
                await stage.PutAsync($"key{i}", 20_000);
                var put = new PutRequest { Key = ByteString.CopyFromUtf8($"key{i}"), IgnoreValue = true };
                request.Success.Add(new RequestOp { RequestPut = put });
            }

            await stage.SleepAsync(5);
            using var call = new KV.KVClient(stage.Connect()).TxnAsync(request);
            var refusal = await Record.ExceptionAsync(() => call.ResponseAsync) as RpcException;
            Assert.Equal(isServed ? null : StatusCode.ResourceExhausted, refusal?.StatusCode);
            Assert.Equal(20_000, (await stage.GetAsync("key0")).Length);
            Assert.Equal(0, stage.Leader.Totals?.LockedFileReadsTotal);
        });
    }

    [Theory]
    [InlineData(4, true, true)]
    [InlineData(5, true, false)]
    [InlineData(5, false, true)]
    public void A_write_may_compare_values_up_to_the_largest_answer(int times, bool writes, bool isServed)
    {
        var stage = new ClusterStage(
            new WorldOptions { Members = 1 },
            static plan => plan with { Store = plan.Store with { AnswerBytesMax = 100_000 } });
        stage.Run(async () =>
        {
            await stage.PutAsync("key", 20_000);
            var key = ByteString.CopyFromUtf8("key");
            var compare = new Api.Compare { Key = key, Target = Api.Compare.Types.CompareTarget.Value };
            var nested = new TxnRequest { Compare = { Enumerable.Repeat(compare, times - 1) } };
            nested.Success.Add(writes ? [new RequestOp { RequestPut = new() { Key = key } }] : []);
            var request = new TxnRequest { Compare = { compare }, Failure = { new RequestOp { RequestTxn = nested } } };

            using var call = new KV.KVClient(stage.Connect()).TxnAsync(request);
            var refusal = await Record.ExceptionAsync(() => call.ResponseAsync) as RpcException;
            Assert.Equal(isServed ? null : StatusCode.ResourceExhausted, refusal?.StatusCode);
        });
    }

    [Fact]
    public void Frequent_snapshots_do_not_leave_a_file_of_values_each()
    {
        var stage = new ClusterStage(new WorldOptions { Members = 1, SnapshotAfterBytes = 300 });
        stage.Run(async () =>
        {
            for (var i = 0; i < 40; i++)
            {
                await stage.PutAsync($"key{i}", 20_000);
                await stage.SleepAsync(1);
            }

            Assert.InRange(stage.Leader.ValueFiles.Count, 1, 6);
        });
    }

    [Fact]
    public void A_backup_that_is_not_read_keeps_only_its_own_files()
    {
        var stage = new ClusterStage(new WorldOptions { Members = 1, SnapshotAfterBytes = 300 });
        stage.Run(async () =>
        {
            for (var i = 0; i < 10; i++)
            {
                await stage.PutAsync($"old{i}", 100_000);
            }

            await stage.SleepAsync(5);
            using var backup = new Maintenance.MaintenanceClient(stage.Connect()).Snapshot(new SnapshotRequest());
            Assert.True(await backup.ResponseStream.MoveNext());
            await stage.FreeAsync("old");
            for (var i = 0; i < 5; i++)
            {
                await stage.PutAsync("new", 100_000);
                await stage.SleepAsync(2);
                await stage.FreeAsync("new");
            }

            await stage.SleepAsync(30);

            // The last value is too little garbage for another snapshot.
            Assert.InRange(FileBytes(), 1_000_000, 1_110_000);
            while (await backup.ResponseStream.MoveNext())
            {
                // The rest is read from the file that was kept.
            }

            await stage.SleepAsync(30);
            Assert.InRange(FileBytes(), 0, 110_000);
        });

        int FileBytes() => stage.Leader.ValueFiles.Sum(name => stage.Leader.Disk.Read(name).Length);
    }
}
