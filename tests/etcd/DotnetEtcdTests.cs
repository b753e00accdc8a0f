using Etcdserverpb;
using Google.Protobuf;
using Vigil.Sim.Etcd;
using Vigil.Tests.Etcd.Consumers;
using Xunit;
using Xunit.Abstractions;

namespace Vigil.Tests.Etcd;

/// <summary>Three bugs in the watch reconnects of dotnet-etcd 10.0.0 and 11.0.0.</summary>
/// <remarks>
/// <para>
/// A watch stops without an error. If a stream fails before its response headers arrive, reading it can throw
/// TaskCanceledException. Watcher.ProcessWatchResponses takes that for its own cancellation, and doesn't reconnect.
/// </para>
/// <para>
/// A reconnect loses the watch's metadata, such as hasleader or a token. WatchManager.HandleConnectionFailure opens the
/// new stream without headers.
/// </para>
/// <para>
/// A watch that the server canceled for a compaction resumes after a gap. WatchManager keeps the canceled watch and
/// registers it again, unless the program calls CancelWatch.
/// </para>
/// </remarks>
public sealed class DotnetEtcdTests(ITestOutputHelper output)
{
    [Theory]
    [Trait("Category", "Long")]
    [InlineData(nameof(Watches.Compaction), "after its cancellation")]
    [InlineData(nameof(Watches.Disconnect), "has a gap")]
    [InlineData(nameof(Watches.Partition), "has a gap")]
    public async Task The_bug_is_found(string fault, string symptom)
    {
        var report = await Cases.Of<Watches>(fault).FailAsync();
        output.WriteLine(report);
        Assert.Contains(symptom, report, StringComparison.Ordinal);
    }

    internal sealed class Watches
    {
        [EtcdProperty(OnMachines = true, Members = 1, Faults = EtcdFaults.Compaction | EtcdFaults.Disconnect)]
        public Task Compaction(SimEtcd etcd, [Keys("c/")] EtcdScript script) =>
            WatchAsync(etcd, script, mayStall: true);

        [EtcdProperty(OnMachines = true, Members = 1, Faults = EtcdFaults.Disconnect, Executions = 2000)]
        public Task Disconnect(SimEtcd etcd, [Keys("c/")] EtcdScript script) => WatchAsync(etcd, script);

        [EtcdProperty(OnMachines = true, Members = 3, Faults = EtcdFaults.PartitionedMember)]
        public Task Partition(SimEtcd etcd, [Keys("c/")] EtcdScript script) => WatchAsync(etcd, script);

        private static async Task WatchAsync(SimEtcd etcd, EtcdScript script, bool mayStall = false)
        {
            var events = new List<EtcdEvent>();
            var isCanceled = false;
            var request = new WatchRequest
            {
                CreateRequest = new() { Key = ByteString.CopyFromUtf8("c/"), RangeEnd = ByteString.CopyFromUtf8("c0") },
            };
            var machine = etcd.StartClient(
                "app", app => DotnetEtcdAdapter.Connect(app.Urls).WatchAsync(request, Add, [new("hasleader", "true")]));
            await machine.Completion;
            await etcd.RunAsync(script);
            await etcd.SettleAsync();
            if (!isCanceled && !mayStall)
            {
                etcd.AssertGapFree("c/", events);
            }

            void Add(WatchResponse response)
            {
                etcd.World.Check(!isCanceled || response.Events is [], "The watch has events after its cancellation.");
                isCanceled |= response.Canceled;
                events.AddRange(response.Events.Select(static change => change.Kv).Select(static kv => new EtcdEvent(
                    kv.Key.ToStringUtf8(), kv.Version > 0 ? kv.Value.ToStringUtf8() : null, kv.ModRevision)));
            }
        }
    }
}
