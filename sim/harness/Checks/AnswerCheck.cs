using System.Runtime.CompilerServices;
using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Replica;
using Vigil.Server;

namespace Vigil.Sim.Harness;

/// <summary>
/// Checks that an answer is true in the step in which a member gives it. When a client could look, it has usually
/// become true by itself.
/// </summary>
/// <param name="name">The member's name.</param>
/// <param name="member">The member.</param>
/// <param name="written">The highest revision of a put that any member has confirmed.</param>
/// <param name="addedAfter">By member ID, that revision when the member's addition was requested.</param>
/// <param name="fail">Called for each violation.</param>
internal sealed class AnswerCheck(
    string name, LocalMember member, StrongBox<long> written, Dictionary<ulong, long> addedAfter,
    Action<Law, string> fail)
{
    /// <summary>Called before a unary call is served; the result is called with its response or refusal.</summary>
    public Action<object>? OnCalled(string method, object request)
    {
        if (!method.StartsWith("/etcdserverpb.", StringComparison.Ordinal))
        {
            return null;
        }

        var (before, writtenBefore) = (member.Cluster.Status, written.Value);
        return answer =>
        {
            var mustRefuse = before.IsLearner && request is not (StatusRequest or RangeRequest { Serializable: true });
            if (mustRefuse != (answer is RpcException refusal && StatusCheck.IsOfLearner(refusal)))
            {
                var (role, said) = (before.IsLearner ? "learner" : "voter", (answer as RpcException)?.Status ?? answer);
                fail(Law.Compatible, $"{name} is a {role}, but responded to {method} with {MessageFormat.Of(said)}.");
            }

            CheckNotBeforeAddition(method, answer);
            switch (request, answer)
            {
                case (_, MemberAddResponse added):
                    addedAfter[added.Member.ID] = writtenBefore;
                    break;
                case (MoveLeaderRequest move, MoveLeaderResponse):
                    CheckMoved(move.TargetID, before);
                    break;
                case (_, PutResponse put):
                    written.Value = Math.Max(written.Value, put.Header.Revision);
                    break;
                case (LeaseTimeToLiveRequest { Keys: true }, LeaseTimeToLiveResponse keys)
                    when keys.Header.Revision < writtenBefore:
                    fail(
                        Law.Reported,
                        $"{name} lists a lease's keys without the put at {writtenBefore}: {keys.ToText()}.");
                    break;
                case (CompactionRequest { Physical: true } compaction, CompactionResponse):
                    CheckFreed(compaction.Revision);
                    break;
            }
        };
    }

    /// <remarks>As in etcd, some responses have no revision.</remarks>
    private void CheckNotBeforeAddition(string method, object answer)
    {
        if (!addedAfter.TryGetValue(member.Identity.MemberId, out var added) || answer is not IMessage response)
        {
            return;
        }

        var header = response.Descriptor.FindFieldByName("header")?.Accessor.GetValue(response);
        if (header is ResponseHeader { Revision: > 0 and var revision } && revision < added)
        {
            fail(
                Law.JoinsWithData,
                $"{name} was added after revision {added}, but responded to {method} at revision {revision}.");
        }
    }

    /// <summary>The target must lead, unless there has been another election since the one that it won.</summary>
    private void CheckMoved(ulong target, ClusterStatus before)
    {
        var now = member.Cluster.Status;
        if (now.Leader != target && now.Term <= before.Term + (now.Leader == 0 ? 0 : 1))
        {
            fail(Law.Reported, $"{name} confirmed that {target:x} leads, but its leader is {now.Leader:x}.");
        }
    }

    private void CheckFreed(long revision)
    {
        var store = member.Store;
        var before = store.ReadStats();
        if (before.CompactRevision == revision && (store.Scrub(int.MaxValue / 2) || store.SizeBytes < before.SizeBytes))
        {
            fail(Law.MemoryFreed, $"{name} confirmed a physical compaction at {revision} before its memory was free.");
        }
    }
}
