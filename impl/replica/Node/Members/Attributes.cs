using Grpc.Core;
using Vigil.Api.Peers;
using Vigil.Seams;

namespace Vigil.Replica;

/// <summary>
/// Publishes this member's name, its client URLs and the log format version that its build supports. Used by the
/// node's loop only.
/// </summary>
internal sealed class Attributes(
    ServerIdentity identity,
    int version,
    Membership membership,
    Proposals proposals,
    Mailbox<INodeMail> mailbox,
    Supervisor supervisor)
{
    private bool _isProposing;

    /// <summary>Proposes the attributes, unless they are already known or being proposed.</summary>
    /// <param name="hasLeader">Whether there is a leader; without one, nothing can be proposed.</param>
    public void ProposeIfUnknown(bool hasLeader)
    {
        if (_isProposing
            || !hasLeader
            || membership.Find(identity.MemberId) is not { } known
            || (known.Name == identity.Name
                && known.ClientURLs.SequenceEqual(identity.ClientUrls)
                && membership.VersionOf(identity.MemberId) == version))
        {
            return;
        }

        _isProposing = true;
        supervisor.Run("node.publish", ProposeAsync);
    }

    /// <summary>Notes that the proposal has ended, successfully or not.</summary>
    public void Proposed() => _isProposing = false;

    private async Task ProposeAsync()
    {
        var attributes = new Api.Member { ID = identity.MemberId, Name = identity.Name };
        attributes.ClientURLs.Add(identity.ClientUrls);
        try
        {
            var proposal = new Proposal { Member = attributes, Version = version > 1 ? version : 0 };
            await proposals.ProposeAsync(proposal, change: null, CancellationToken.None);
        }
        catch (RpcException)
        {
            // Not committed: the next tick tries again.
        }
        finally
        {
            mailbox.Add(new AttributesProposed());
        }
    }
}
