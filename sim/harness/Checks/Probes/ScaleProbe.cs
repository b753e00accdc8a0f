using Google.Protobuf;
using Vigil.Api;
using Vigil.Sim.Engine.Network;
using Vigil.Sim.Engine.Scheduling;
using Vigil.Sim.Harness.Clusters.Servers;

namespace Vigil.Sim.Harness.Checks.Probes;

/// <summary>
/// Scales a cluster down to one member, as an operator would who shuts each machine down as soon as its removal is
/// confirmed. The last member must then be able to commit alone.
/// </summary>
internal sealed class ScaleProbe(ClusterHost cluster, SimNetwork network, SimProcess process, ExpectedCalls calls)
{
    private const int AttemptsMax = 5;

    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(1);
    private static readonly RangeRequest Read = new() { Key = ByteString.CopyFromUtf8("probe") };

    /// <summary>Removes all members but one.</summary>
    /// <param name="last">The member to keep.</param>
    public async Task RunAsync(MemberHost last)
    {
        var leaving = cluster.Members.Where(member => member != last && member.IsRunning).ToList();
        await ServesAsync(last);
        foreach (var member in leaving)
        {
            member.IsLeaving = true;
            var request = new MemberRemoveRequest { ID = member.Identity.MemberId };

            // Each member is asked to remove itself, except a learner, which serves no such call.
            var asked = member.Node?.Status.IsLearner == true ? last : member;
            var answer = await calls.AnswerAsync(
                to => new Cluster.ClusterClient(network.Connect(process, asked.Name)).MemberRemoveAsync(request, to),
                answer => answer.Members.All(other => other.ID != request.ID));
            if (answer is null)
            {
                return;
            }

            member.Retire();
            await ServesAsync(last);
        }
    }

    /// <summary>
    /// Waits until a member serves requests. If the last removed member was the leader, a new one must be elected
    /// first.
    /// </summary>
    private async Task ServesAsync(MemberHost member)
    {
        var server = new KV.KVClient(network.Connect(process, member.Name));
        object end = "nothing";
        for (var attempt = 0; attempt < AttemptsMax && end is not RangeResponse; attempt++)
        {
            await Task.Delay(Rest, process.Clock);
            end = await calls.EndOfAsync(to => server.RangeAsync(Read, to));
        }

        if (end is not RangeResponse)
        {
            calls.Fail($"did not serve where others had been removed: {end}");
        }
    }
}
