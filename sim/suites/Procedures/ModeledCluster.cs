using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Raft;
using Vigil.Replica;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>A cluster beside the members that it should have. A majority of its voters is always present.</summary>
internal sealed class ModeledCluster
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(260);

    /// <summary>Longer than a dead connection goes unnoticed.</summary>
    private static readonly TimeSpan Dead = TimeSpan.FromSeconds(30);

    /// <summary>Longer than that and several elections.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(90);

    private readonly Dictionary<string, CallInvoker> _connections = [];

    /// <summary>Starts the members.</summary>
    /// <param name="world">The world of the execution.</param>
    /// <param name="draw">Makes the choices of the test.</param>
    /// <param name="options">The number of members and their settings.</param>
    /// <param name="adapt">Changes the members' configuration; null to keep it.</param>
    public ModeledCluster(
        SimWorld world, WorkloadRandom draw, WorldOptions options, Func<ClusterPlan, ClusterPlan>? adapt)
    {
        (World, Draw) = (world, draw);
        Host = SimCluster.Start(world, options, plan =>
        {
            // The tracker knows nothing of disks. Each test checks the alarms that it expects.
            plan = plan with { OnNote = world.Log, Alarms = new AlarmTracker(static (_, _) => { }) };
            return adapt?.Invoke(plan) ?? plan;
        });
        Members =
        [
            .. Host.Members.Select(static one =>
                new ModeledMember(one.Identity.MemberId, one.Name, one.Identity.PeerUrls) { Host = one }),
        ];
        world.Scheduler.OnStep += NoteElection;
    }

    public SimWorld World { get; }

    public WorkloadRandom Draw { get; }

    public SimCluster Host { get; }

    public NodeOptions Options => Host.Plan.Node;

    /// <summary>The members that were added and not removed.</summary>
    public List<ModeledMember> Members { get; }

    /// <summary>The virtual times at which members were elected.</summary>
    public List<TimeSpan> Elections { get; } = [];

    /// <summary>The member that was elected last.</summary>
    public ModeledMember? Leader { get; private set; }

    public TimeSpan Now => World.Scheduler.Now;

    public List<ModeledMember> Voters => Members.FindAll(static one => !one.IsLearner);

    public List<ModeledMember> Present => Members.FindAll(static one => one.IsPresent);

    /// <summary>
    /// Whether an election needs only one attempt. After a member has returned, followers may not have noticed yet that
    /// their connections to it are dead.
    /// </summary>
    public bool IsConnected =>
        Present.TrueForAll(one => one.PresentSince == TimeSpan.Zero || Now > one.PresentSince + Dead);

    /// <summary>Whether more than half of some voters have a property.</summary>
    public static bool IsMajority(IReadOnlyList<ModeledMember> voters, Func<ModeledMember, bool> counts) =>
        voters.Count(counts) >= Majority.Of(voters.Count);

    /// <summary>Draws a member that serves all calls.</summary>
    public ModeledMember DrawAsked() => Draw.OneOf("asked", Present.FindAll(static one => !one.IsLearner));

    /// <summary>The operator's connection to a member.</summary>
    public CallInvoker To(ModeledMember member) => _connections.TryGetValue(member.Name, out var known)
        ? known
        : _connections[member.Name] = World.Network.Connect(World.Test, member.Name);

    /// <summary>Makes calls whose answers are known.</summary>
    public ExpectedCalls CallsTo(ModeledMember member) => new(member.Name, World.Clock, headers: null, Fail);

    /// <summary>Makes a call that must be refused with an error, or succeed if there is none.</summary>
    /// <remarks>A follower that is far behind may reject a write. It must serve the write after catching up.</remarks>
    /// <returns>The response; null if there is none.</returns>
    public async Task<T?> CallAsync<T>(
        ModeledMember asked, EtcdError? refusal, Func<CallInvoker, CallOptions, AsyncUnaryCall<T>> call)
        where T : class
    {
        var calls = CallsTo(asked);
        if (refusal is not null)
        {
            await calls.RefuseAsync(to => call(To(asked), to), refusal);
            return null;
        }

        var mayBeRejected = MayBeFarBehind(asked);
        var end = await calls.EndOfAsync(to => call(To(asked), to));
        if (mayBeRejected && end is RpcException rejection && EtcdErrors.RequestTooManyRequests.Is(rejection))
        {
            await SettleAsync();
            end = await calls.EndOfAsync(to => call(To(asked), to));
        }

        return calls.CheckAnswer<T>(end);
    }

    /// <summary>Blocks the links of the members that are absent, and opens those between the others.</summary>
    public void Rewire()
    {
        foreach (var from in Members)
        {
            foreach (var to in Members.Where(to => to != from))
            {
                World.Network.SetBlocked(from.Name, to.Name, IsCutOff(from) || IsCutOff(to));
            }
        }

        static bool IsCutOff(ModeledMember member) => member is { AbsentSince: not null, Host.IsRunning: true };
    }

    /// <summary>Waits until the present members have applied all entries of one leader, and serve reads.</summary>
    public async Task SettleAsync()
    {
        var end = Now + Timeout;
        do
        {
            await World.Delay(PollInterval);
            if (Now > end)
            {
                var states = Present.Select(static one => $"{one.Name}: {one.Host?.Node?.Describe()}");
                Fail(Law.Convergence, $"a majority is running, but does not serve. {string.Join(". ", states)}");
                return;
            }
        }
        while (!IsLevel() || !await ServesAsync() || !IsLevel());
    }

    public void Log(string what) => World.Log("test", what);

    public void Require(bool holds, Law law, string what)
    {
        if (!holds)
        {
            Fail(law, what);
        }
    }

    public void Fail(Law law, string what) => World.Fail(law.Name, what);

    /// <summary>Whether every running member has applied the whole log of the leader.</summary>
    public bool IsLevel() => Leader is { IsPresent: true, Host.Node: { Status: var lead } leader }
        && Members.Contains(Leader) && lead.Applied == lead.LogEnd.Index
        && Present.TrueForAll(one => one.Host?.Node?.Status is { } status
            && (status.Leader, status.Applied) == (leader.Id, lead.Applied)
            && leader.Membership.Find(one.Id)?.ClientURLs.SequenceEqual(one.Host.Identity.ClientUrls) == true
            && leader.Membership.VersionOf(one.Id) == one.Version);

    /// <summary>No procedure writes enough to leave a follower far behind at the default threshold.</summary>
    private bool MayBeFarBehind(ModeledMember member) =>
        Options.KeepBytes == ClusterPlan.ShortKeepBytes && member != Leader && !IsLevel();

    private async Task<bool> ServesAsync()
    {
        foreach (var member in Present)
        {
            var read = new RangeRequest { Key = ByteString.CopyFrom(0), Serializable = member.IsLearner };
            var kv = new KV.KVClient(To(member));
            if (await CallsTo(member).EndOfAsync(to => kv.RangeAsync(read, to)) is RpcException)
            {
                return false;
            }
        }

        return true;
    }

    private void NoteElection(Lane lane)
    {
        foreach (var member in Members)
        {
            if (member.Host is { Node: { } node } host && host.Process == lane.Process
                && node.Status is var status && status.Leader == member.Id && status.Term > member.LedTerm)
            {
                (member.LedTerm, Leader) = (status.Term, member);
                Elections.Add(Now);
            }
        }
    }
}
