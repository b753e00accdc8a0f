using Grpc.Core;
using Vigil.Api;
using Vigil.Client;

namespace Vigil.Sim.Harness.Suites.Client;

/// <summary>Responds to membership changes with the requested values.</summary>
internal sealed class FakeMembers : Cluster.ClusterBase
{
    private static readonly string[] Urls = ["http://a", "http://b"];

    /// <summary>Checks that the client passes on its arguments and the responses unchanged.</summary>
    public static async Task CheckAsync(VigilClient client, Action<string> fail)
    {
        var added = await client.AddMemberAsync(Urls, isLearner: true, default);
        var updated = await client.UpdateMemberAsync(7, Urls, default);
        if (!added.Member.IsLearner || !added.Member.PeerURLs.SequenceEqual(Urls)
            || !updated.Members.Single().PeerURLs.SequenceEqual(Urls) || updated.Members.Single().ID != 7)
        {
            fail($"a client was to add and change members, and requested {added} and {updated}");
        }
    }

    /// <inheritdoc/>
    public override Task<MemberAddResponse> MemberAdd(MemberAddRequest request, ServerCallContext context) =>
        Task.FromResult(new MemberAddResponse
        {
            Member = new Member { IsLearner = request.IsLearner, PeerURLs = { request.PeerURLs } },
        });

    /// <inheritdoc/>
    public override Task<MemberUpdateResponse> MemberUpdate(MemberUpdateRequest request, ServerCallContext context) =>
        Task.FromResult(new MemberUpdateResponse
        {
            Members = { new Member { ID = request.ID, PeerURLs = { request.PeerURLs } } },
        });
}
