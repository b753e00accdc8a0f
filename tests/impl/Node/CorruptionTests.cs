using Vigil.Core;
using Vigil.Sim.Engine;
using Vigil.Sim.Engine.Network;
using Vigil.Sim.Harness;
using Vigil.Storage;
using Xunit;

namespace Vigil.Tests.Impl.Node;

/// <summary>
/// A disk changes a member's data along with its checksums: that member stops, no other does, and the others
/// continue.
/// </summary>
public sealed class CorruptionTests
{
    internal const int Executions = 40;
    private const int StepsMax = 1_000_000;

    /// <summary>Short, so that checks coincide with everything else that members do.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    [Fact]
    [Trait("Category", "Long")]
    public void Only_the_member_that_differs_from_the_majority_stops() => Search(Executions);

    /// <summary>
    /// With two members nobody can tell which one is right: writes stop until an operator has decided.
    /// </summary>
    [Fact]
    public void Without_a_majority_a_difference_stops_all_writes() =>
        Assert.Matches(
            "^QuotaKept: member-[12] has the Corrupt alarm",
            new Execution(seed: 1, members: 2).Run());

    private static void Search(ulong executions)
    {
        for (var seed = 1UL; seed <= executions; seed++)
        {
            var broken = new Execution(seed, members: 3).Run();
            Assert.True(broken is null, $"seed {seed}: {broken}");
        }
    }

    internal sealed class Execution
    {
        /// <summary>Written once, so that no compaction ever removes it.</summary>
        private const string Kept = "kept";

        private readonly Scheduler _scheduler;
        private readonly ChoiceStream _choices;
        private readonly SimCluster _cluster;
        private readonly SimProcess _driver;
        private string? _broken;

        /// <summary>The member whose disk changes data at its next start; null for none.</summary>
        private string? _rotten;
        private bool _hasChanged;

        public Execution(ulong seed, int members)
        {
            _choices = new ChoiceStream(new RandomWalk(seed));
            _scheduler = new Scheduler(_choices);
            var world = new WorldOptions { Members = members, KeepEntries = 2 };
            var plan = ClusterPlan.Of(
                world,
                default,
                (_, failure) => _broken ??= $"{failure}",
                (law, what) => _broken ??= $"{law.Name}: {what}");
            plan = plan with
            {
                Rot = Change,
                Node = plan.Node with { CorruptCheckInterval = Interval },
                OnFailure = (what, failure) => _broken ??= IsDifference(failure) ? null : $"{what}: {failure}",
            };

            // Messages take time, so that compactions overtake requests for hashes.
            var network = new SimNetwork(_scheduler, new LinkOptions { Latencies = 16 });
            _cluster = SimCluster.Start(_scheduler, network, plan);
            _driver = _scheduler.NewProcess("driver");
        }

        /// <returns>What went wrong; null for nothing.</returns>
        public string? Run()
        {
            var end = _driver.Spawn("main", MainAsync);
            return _scheduler.Run(end, StepsMax) ? _broken ?? end.Exception?.ToString() : "it does not end";
        }

        private async Task MainAsync()
        {
            await SleepAsync(30_000);
            await (Writer()?.Node?.ProposeAsync(new WriteCommand(new PutOp(Kept, "as written")), default).AsTask()
                ?? throw new InvalidOperationException("Nobody leads."));
            await WriteAsync(Below(20));
            var member = Below(_cluster.Members.Count);
            var rots = _cluster.Members.Count == 2 || Below(3) > 0;
            _cluster.Kill(member, isSilent: false);
            _rotten = rots ? _cluster.Members[member].Name : null;
            await SleepAsync(5_000);
            if (_cluster.Members.Count > 2)
            {
                await WriteAsync(Below(5));
            }

            _cluster.Start(member);
            for (var i = 0; i < 10; i++)
            {
                await SleepAsync(Below(500));
                if (_cluster.Members.Count > 2)
                {
                    await WriteAsync(Below(20));
                }
            }

            await SleepAsync(30_000);
            var ended = string.Join(", ", _cluster.Members.Where(HasEnded).Select(member => member.Name));
            if (ended != (_hasChanged ? _rotten : ""))
            {
                _broken ??= $"corrupt: [{(_hasChanged ? _rotten : "")}], stopped: [{ended}]";
            }
            else if (Writer() is null)
            {
                _broken ??= "there is no leader";
            }
        }

        /// <summary>A member finds a difference in the hashes, or in an entry that its leader sends again.</summary>
        private static bool IsDifference(Exception failure) => failure is StorageException { Message: var text }
            && (text.Contains("differs at revision", StringComparison.Ordinal)
                || text.Contains("conflicts with the WAL of the leader", StringComparison.Ordinal));

        private static bool HasEnded(MemberHost member) => member.Node?.Stopped.IsCancellationRequested ?? true;

        private async Task WriteAsync(int count)
        {
            for (var i = 0; i < count; i++)
            {
                if (Writer()?.Node is not { } node)
                {
                    await SleepAsync(1_000);
                    continue;
                }

                StoreCommand command = Below(5) == 0
                    ? new CompactCommand(node.Store.CurrentRevision - Below(3))
                    : new WriteCommand(new PutOp($"k{Below(4)}", $"value {i}"));
                try
                {
                    await node.ProposeAsync(command, default);
                }
                catch (Grpc.Core.RpcException)
                {
                    // The member has stopped, or is no longer the leader.
                }
            }
        }

        private MemberHost? Writer() => _cluster.Members.FirstOrDefault(member =>
            !HasEnded(member) && member.Node is { } node && node.Status.Leader == node.Id);

        private Task SleepAsync(int ms) => Task.Delay(TimeSpan.FromMilliseconds(ms), _driver.Clock);

        private int Below(int bound) => _choices.Next(ChoiceKind.Workload, "corruption", bound);

        private Recovered Change(string name, Recovered recovered)
        {
            var changed = name == _rotten && !_hasChanged ? LogDamage.ChangeValue(recovered, Kept) : null;
            _hasChanged |= changed is not null;
            return changed ?? recovered;
        }
    }
}
