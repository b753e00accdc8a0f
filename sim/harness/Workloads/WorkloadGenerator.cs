using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>Draws a workload with the weights of a <see cref="WorkloadProfile"/>.</summary>
internal static class WorkloadGenerator
{
    /// <summary>Enough keys to split a leaf of the small index twice.</summary>
    private const int MaxKeys = 9;

    /// <summary>The share of workloads that stay idle for minutes, so that every periodic timer fires.</summary>
    private const int LongIdlePercent = 10;

    /// <summary>The profile of <see cref="WithAllOptions"/>: the features that concern keys and watches.</summary>
    private static readonly WorkloadProfile AllOptions = new WorkloadProfile { Faults = FaultOptions.None }.Densely()
        .With(Feature.Quota, 0).With(Feature.Status, 0).With(Feature.Probes, 0).With(Feature.Gateway, 0);

    /// <summary>Draws a workload.</summary>
    public static Workload Draw(WorkloadRandom random, WorkloadProfile profile)
    {
        var workload = profile.Mix is [] ? DrawOwn(random, profile) : Draw(random, random.OneOf("mix", profile.Mix));
        return profile.HasAllOptions ? WithAllOptions(random.Choices, workload) : workload;
    }

    /// <summary>Draws the settings of the servers, the clients and the network.</summary>
    public static WorldOptions DrawWorld(WorkloadRandom random, WorkloadProfile profile)
    {
        var world = profile.Worlds is [_, ..] ? random.OneOf("world", profile.Worlds) : new WorldOptions
        {
            Keys = random.Between("keys", 1, 5),
            Latencies = random.Chance("latency", 40) ? 4 : 1,
            BufferEventsMax = random.OneOf("buffer", [1024, 1, 2, 4]),
            BatchEventsMax = random.OneOf("batch", [1024, 1, 2, 3]),
            SyncRevisionsMax = random.OneOf("chunk", [1000, 1, 2, 5]),
            WindowBytes = random.OneOf("window", [65_535, 1, 128, 512]),
            BuffersBytesMax = random.OneOf("ceiling", [1024 * 1024, 400, 1000, 3000]),
            Merges = random.Chance("merges", 30),
            IsSmall = random.Chance("small", 70),
            ServerDrift = profile.Faults.DrawDrift(random),
            ClientDrift = profile.Faults.DrawDrift(random),
        };
        if (profile.Members is [])
        {
            return world with { Preempts = profile.Preempts };
        }

        var members = random.OneOf("members", profile.Members);
        return world with
        {
            Members = members,
            MemberDrifts = WorkloadRandom.Times(members, () => profile.Faults.DrawDrift(random)),
            ThinksMs = random.OneOf("thinks", profile.ThinksMs),
            HasLongTicks = profile.HasLongTicks,
            RestsMs = random.OneOf("rests after failure", [300, 1500, 5000, 0]),
            RequiresLeader = random.Chance("requires leader", 40),
            AppliedBytesMax = random.OneOf("applied at once", [1024 * 1024, 1]),
            MemberSyncsMs = WorkloadRandom.Times(members, () => random.OneOf("sync", [0, 5, 100])),
            SnapshotAfterBytes =
                random.OneOf<int>("snapshot after", profile.HasSmallSnapshots ? [300, 1500] : [1024 * 1024, 300, 1500]),
            KeepEntries = random.OneOf<int>("keep", profile.HasSmallSnapshots ? [0, 4] : [1000, 0, 4]),
            ChunkBytes = random.OneOf("chunk bytes", [1024 * 1024, 64, 1000]),
            SegmentBytes = random.OneOf("segment", [1024 * 1024, 512, 4096]),
            RequestTimeoutMs = random.OneOf("patience", [0, 0, 25_000]),
            KeepsMs = random.OneOf("keeps", [0, 0, 10_000, 40_000]),
            KnowsOneMember = random.Has(Feature.KnowsOneMember, profile),
            HasPeerSecret = random.Has(Feature.PeerSecret, profile),
        };
    }

    /// <summary>Gives a short workload all options, more keys and other kinds of steps.</summary>
    /// <remarks>It keeps its faults and the order of its steps, so it still targets the same guarantee.</remarks>
    public static Workload WithAllOptions(ChoiceStream choices, Workload plain)
    {
        var random = new WorkloadRandom(choices).Within("option ");
        var world = DrawWorld(random, AllOptions) with
        {
            Keys = random.OneOf("key count", [plain.World.Keys, MaxKeys]),
            ThinksMs = plain.World.ThinksMs,
            SkipsIdleTime = plain.World.SkipsIdleTime,
            Merges = random.Chance("shares watches", 50),
            FragmentBytes = random.OneOf("fragment bytes", [0, 1, 60, 200]),
        };
        var steps = new StepDraws(random, AllOptions, world);
        var clients = plain.Clients.Select(client => new ClientScript([.. client.Steps.SelectMany(Expand)]));
        return new FeatureDraws(new(choices), AllOptions, new Workload(world, [.. clients], plain.Faults)).Draw();

        IEnumerable<ScriptStep> Expand(ScriptStep step)
        {
            yield return steps.WithAnyOptions(step);
            if (step is WatchStep && random.Chance("second watch", 50))
            {
                yield return steps.WithAnyOptions(step);
            }

            if (random.Chance("other step", 30))
            {
                yield return steps.Next() switch
                {
                    StreamStep stream => stream with { Fragments = world.FragmentBytes > 0 },
                    GetStep get => steps.WithAnyOptions(get),
                    var other => other,
                };
            }
        }
    }

    private static Workload DrawOwn(WorkloadRandom random, WorkloadProfile profile)
    {
        var world = DrawWorld(random, profile);
        var steps = new StepDraws(random, profile, world)
        {
            Omitted = [.. profile.Steps.Skip(1).Where(_ => !random.Includes("swarm", profile.StepKindPercent))],
        };
        var clients = random.Between("clients", profile.Clients.Min, profile.Clients.Max);
        List<ClientScript> scripts =
            [.. Enumerable.Range(0, clients).Select(i => steps.Script(profile.Scripts[i % profile.Scripts.Count]))];
        var faults = profile.Faults.Draw(random, clients, world.Members);
        world = world with { SkipsIdleTime = !random.Chance("long idle times", LongIdlePercent) };
        return new FeatureDraws(random, profile, new Workload(world, scripts, faults)).Draw(mayFragment: true);
    }
}
