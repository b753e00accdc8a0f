using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Harness.Workloads.Faults;

namespace Vigil.Sim.Harness.Workloads;

/// <summary>Adds options, keys and other kinds of steps to a workload of the <see cref="DenseGenerators"/>.</summary>
/// <remarks>The workload keeps its faults and the order of its steps, so it still targets the same guarantee.</remarks>
internal static class OptionAdditions
{
    /// <summary>Enough keys to split a leaf of the small index twice.</summary>
    private const int MaxKeys = 9;

    /// <summary>The rarer features that concern keys and watches.</summary>
    private static readonly WorkloadScope Scope = new()
    {
        Faults = FaultOptions.None,
        Added = AdditionShares.Dense with { Quota = 0, Status = 0, Probes = 0, Points = 0, Gateway = 0 },
    };

    /// <summary>Returns the workload with the additions.</summary>
    public static Workload Add(ChoiceStream choices, Workload dense)
    {
        var random = new WorkloadRandom(choices).Within("option ");
        var world = WorkloadGenerator.DrawWorld(random, Scope) with
        {
            Keys = random.OneOf("key count", [dense.World.Keys, MaxKeys]),
            ThinksMs = dense.World.ThinksMs,
            Merges = random.Chance("shares watches", 50),
            FragmentBytes = random.OneOf("fragment bytes", [0, 1, 60, 200]),
        };
        var clients = dense.Clients.Select(client => new ClientScript([.. client.Steps.SelectMany(Expand)]));
        return WorkloadAdditions.Add(choices, Scope, new Workload(world, [.. clients], dense.Faults));

        IEnumerable<ScriptStep> Expand(ScriptStep step)
        {
            yield return WithOptions(random, world, step);
            if (step is WatchStep && random.Chance("second watch", 50))
            {
                yield return WithOptions(random, world, step);
            }

            if (random.Chance("other step", 30))
            {
                yield return WorkloadGenerator.DrawStep(random, world) switch
                {
                    StreamStep stream => stream with { Fragments = world.FragmentBytes > 0 },
                    GetStep get => WithOptions(random, world, get),
                    var other => other,
                };
            }
        }
    }

    private static ScriptStep WithOptions(WorkloadRandom random, WorldOptions world, ScriptStep step)
    {
        var key = random.Below("key", world.Keys);
        var (first, count) = random.Chance("some keys", 40)
            ? (key, 1 + random.Below("width", world.Keys - key))
            : (0, world.Keys);
        return step switch
        {
            PutStep => new PutStep(key, random.Chance("prev", 50)) { Padding = random.OneOf("padding", [0, 0, 100]) },
            DeleteStep => new DeleteStep(first, count, random.Chance("prev", 50)),
            GetStep => WorkloadGenerator.DrawGet(random, world, first, count, shapedPercent: 60) with
            {
                Serializable = random.Chance("serializable", 30),
            },
            TxnStep txn => txn with { Puts = random.Some("puts", world.Keys) },
            WatchStep => WorkloadGenerator.DrawWatch(random, first, count) with
            {
                Fragments = random.Chance("fragments", 50),
            },
            _ => step,
        };
    }
}
