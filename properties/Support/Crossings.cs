using FsCheck;
using FsCheck.Fluent;
using Vigil.Sim.Harness;

namespace Vigil.Properties.Support;

/// <summary>Draws each dimension of <see cref="CrossedFeature"/> independently, so that all pairs occur.</summary>
internal static class Crossings
{
    /// <summary>The clients act at multiples of this time, so a fault at such a time overlaps their calls.</summary>
    private const int ThinksMs = 250;

    private static readonly Gen<bool> Coin = Gen.Elements(false, true);

    private static readonly Gen<EtcdVersion> Server = Gen.Frequency(
        (1, Gen.Constant(EtcdVersion.None)),
        (2, Gen.Elements(EtcdVersion.Etcd34, EtcdVersion.Etcd35, EtcdVersion.Etcd36)));

    /// <summary>A watch of all keys, with or without a snapshot, a saved position and progress.</summary>
    private static readonly Gen<WatchStep> Watch =
        from back in Gen.Elements(0, 0, 1, 2)
        from snapshotFirst in Gen.Elements(false, false, true)
        from resync in Coin
        from crashAfter in Gen.Elements(0, 0, 0, 2, 3, 4)
        from asksEvery in Gen.Elements(0, 0, 1, 2)
        from notifies in Coin
        from pace in Gen.Elements(0, 0, 8)
        select new WatchStep(0, Worlds.Usual.Keys, back)
        {
            SnapshotFirst = snapshotFirst,
            Resync = resync,
            CrashAfter = crashAfter,
            AsksEvery = asksEvery,
            ProgressNotify = notifies,
            Pace = pace,
        };

    /// <summary>A stream that sends creations, a cancellation and progress requests without waiting.</summary>
    private static readonly Gen<ScriptStep> Pipeline =
        from backs in Gen.Elements(0, 1, 2).Between(2, 3)
        from choosesIds in Coin
        from cancelsAfter in Gen.Choose(0, 3)
        from asksEvery in Gen.Choose(0, 2)
        select (ScriptStep)new StreamStep([.. backs.Select(back => new WatchStep(0, Worlds.Usual.Keys, back))])
        {
            Pipelines = true,
            ChoosesIds = choosesIds,
            CancelsAfter = cancelsAfter,
            AsksEvery = asksEvery,
            Recreates = 1,
        };

    /// <summary>The script of a client that watches, holds leases and writes. It needs no root.</summary>
    private static readonly Gen<ClientScript> Consumer =
        from first in Steps.Put
        from watches in Watch.Between(2, 3)
        from pipelines in Pipeline.Between(0, 1)
        from lives in Steps.LeaseLife.Between(0, 2)
        from writes in Gen.Frequency((4, Steps.Put), (1, Steps.Delete), (1, Steps.Get)).Between(3, 5)
        select new ClientScript([first, .. watches, .. pipelines, .. lives.SelectMany(life => life), .. writes]);

    /// <summary>Adds a consumer to the cases of a property, and runs them on every kind of system.</summary>
    public static Gen<Case> WithEveryFeature(this Gen<Case> cases)
    {
        var plain = cases.WithFeatures(ThreeMembers.MaxBurst).SelectMany(WithConsumer);
        var inMemory = plain.Select(SingleServer.InMemory);
        var onDisk = plain.SelectMany(SingleServer.OnDisk).SelectMany(test => WithRecoveries(test, firstWaitMs: 0));
        var onThree = plain.OnThreeMembers()
            .SelectMany(test => WithRecoveries(test, firstWaitMs: 3_000))
            .SelectMany(WithLaggingMember);
        return Gen.Frequency((5, inMemory), (7, onDisk), (4, onThree)).SelectMany(WithSettings);
    }

    /// <summary>The consumer becomes the first client, and loses its connection while it writes.</summary>
    private static Gen<Case> WithConsumer(Case test) =>
        from consumer in Consumer
        from disconnect in AtStepOfClients(FaultKind.Reset, lastsMs: 0)
        let plain = test.Workload
        let faults = plain.Faults.Select(one => one.Client < 0 ? one : one with { Client = one.Client + 1 })
        select new Case(new Workload(
            plain.World with { ThinksMs = ThinksMs },
            [consumer, .. plain.Clients],
            [disconnect with { Client = 0 }, .. faults]));

    /// <summary>Begins with a crash, a restore, both or neither.</summary>
    private static Gen<Case> WithRecoveries(Case test, int firstWaitMs) =>
        from kinds in Gen.SubListOf(FaultKind.Restart, FaultKind.Restore).SelectMany(Gen.Shuffle)
        from faults in Gen.CollectToArray(kinds, kind => AtStepOfClients(kind, lastsMs: 2 * ThinksMs))
        let delayed = faults.Select((one, i) => i == 0 ? one with { WaitsMs = one.WaitsMs + firstWaitMs } : one)
        select new Case(test.Workload with { Faults = [.. delayed, .. test.Workload.Faults] });

    /// <summary>In some cases, a member has a slow disk, or falls behind before the next fault.</summary>
    private static Gen<Case> WithLaggingMember(Case test) =>
        from syncsMs in Gen.Elements(0, 0, 20).ListOf(3)
        from kind in Gen.Elements(FaultKind.PeerPartition, FaultKind.FrozenDisk)
        from lags in AtStepOfClients(kind, lastsMs: 4_000).Between(0, 1)
        let plain = test.Workload
        from place in Gen.Choose(1, plain.Faults.Count)
        select new Case(plain with
        {
            World = plain.World with { MemberSyncsMs = [.. syncsMs] },
            Faults = [.. plain.Faults.Take(place), .. lags, .. plain.Faults.Skip(place)],
        });

    private static Gen<FaultStep> AtStepOfClients(FaultKind kind, int lastsMs) =>
        from steps in Gen.Choose(1, 6)
        from after in Gen.Choose(0, 30)
        from member in Gen.Choose(0, 2)
        select new FaultStep(kind, FaultStep.Server, after, lastsMs) { WaitsMs = steps * ThinksMs, Member = member };

    /// <summary>Some tokens expire between two calls. Only the client library runs on etcd.</summary>
    private static Gen<Case> WithSettings(Case test) =>
        from tokenTtlMs in Gen.Elements(0, 0, 0, 2_000, 300_000)
        from overlapping in Gen.Elements(0, 0, 1, 2)
        from merges in Coin
        from checkpoints in Coin
        from etcd in Server
        from skipsIdleTime in Gen.Elements(true, true, true, false)
        let plain = etcd == EtcdVersion.None ? test.Workload : WithoutRawStreams(test.Workload)
        let world = plain.World with
        {
            TokenTtlMs = tokenTtlMs,
            OverlappingSteps = overlapping,
            Merges = merges,
            CheckpointsAllLeases = checkpoints,
            Etcd = etcd,
            SkipsIdleTime = skipsIdleTime,
        }
        select new Case(plain with { World = world });

    private static Workload WithoutRawStreams(Workload workload) => workload with
    {
        Clients = [.. workload.Clients.Select(client => new ClientScript([.. client.Steps.SelectMany(InLibrary)]))],
    };

    private static IEnumerable<ScriptStep> InLibrary(ScriptStep step) =>
        step is StreamStep stream ? stream.Watches : new[] { step };
}
