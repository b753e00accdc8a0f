using Google.Protobuf;
using Vigil.Api;
using Vigil.Client;
using Vigil.Properties.Threads.Clients;
using Vigil.Seams.Hosting;
using static Vigil.Properties.Threads.Inputs;

namespace Vigil.Properties.Threads.Servers;

/// <summary>The gRPC services of a member in memory, called through the client.</summary>
[Trait("Category", "Long")]
public sealed class ServiceTests
{
    private static readonly ConcurrentTest<ConnectedMember> Members = Concurrently.Test(() => new ConnectedMember());

    [Simulated(Executions = 1000)]
    public Task Keys_and_leases_are_linearizable() => Members.WithKeys(member => member.Client)
        .Operation(Keys, (member, key) => member.Client.AttachAsync(key, lease: 1))
        .Operation(member => member.Client.GrantAsync(1))
        .Operation(member => member.Client.RevokeAsync(1))
        .CheckAsync();

    [Simulated(Executions = 1000)]
    public Task A_lease_that_exists_can_be_renewed() => Members
        .Operation(member => member.Client.GrantAsync(1))
        .Operation(member => member.Client.RevokeAsync(1))
        .Operation(member => member.Client.RenewAsync(1))
        .Operation(member => member.Client.GetLeaseAsync(1, false, default).ReadAsync(lease => lease.TTL > 0), "IsLive")
        .Operation(member => member.Client.ListLeasesAsync(default).ReadAsync(list => list.Leases), "ListLeases")
        .CheckAsync();

    [Simulated(Executions = 500)]
    public Task Administration_is_linearizable() => Members.WithKeys(member => member.Client)
        .Operation(Keys, (member, role) => member.Client.AddRoleAsync(role, default).ReadAsync(_ => "added"))
        .Operation(Keys, (member, role) => member.Client.DeleteRoleAsync(role, default).ReadAsync(_ => "deleted"))
        .Operation(member => member.Client.ListRolesAsync(default).ReadAsync(list => list.Roles))
        .Operation(member => member.Client.HashKvAsync(0, default).ReadAsync(hash => hash.Hash))
        .Operation(member => member.Client.ListMembersAsync(default).ReadAsync(list => list.Members))
        .CheckAsync();

    [Simulated(Executions = 300)]
    public Task A_lock_or_an_election_has_one_owner() => Members
        .Operation(member => LockAsync(member).MustSucceedAsync(), "Lock")
        .Operation(member => CampaignAsync(member).MustSucceedAsync(), "Campaign")
        .WithMaxCalls(before: 0, perThread: 2, after: 0)
        .WithoutValues()
        .CheckAsync();

    [Simulated(Executions = 25)]
    [Trait("Size", "Large")]
    public Task Calls_log_in_again_when_their_token_is_rejected() => Concurrently.Test(ConnectAsRoot)
        .Operation(client => client.PutAsync("a", "x", default).MustSucceedAsync())
        .Operation(client => client.ChangePasswordAsync("root", "secret", default).MustSucceedAsync())
        .WithMaxCalls(before: 0, perThread: 2, after: 0)
        .CheckInvariantAsync(client => client.GetAuthStatusAsync(default).Result.Enabled);

    private static VigilClient ConnectAsRoot()
    {
        var member = new ConnectedMember();
        member.Client.AddUserAsync("root", "secret", default).Wait();
        member.Client.GrantRoleAsync("root", "root", default).Wait();
        member.Client.EnableAuthAsync(default).Wait();
        var options = new VigilClientOptions { User = "root", Password = "secret", AttemptsMax = 20 };
        return new VigilClient([member.Channel], options, TimeProvider.System, new OsEntropy(), null, owned: [member]);
    }

    private static async Task LockAsync(ConnectedMember member)
    {
        var locks = new Api.Lock.LockClient(member.Channel);
        var held = await locks.LockAsync(new LockRequest { Name = ByteString.CopyFromUtf8("lock") });
        await UseExclusivelyAsync(member, "locked");
        await locks.UnlockAsync(new UnlockRequest { Key = held.Key });
    }

    private static async Task CampaignAsync(ConnectedMember member)
    {
        var elections = new Election.ElectionClient(member.Channel);
        var won = await elections.CampaignAsync(new CampaignRequest { Name = ByteString.CopyFromUtf8("election") });
        await UseExclusivelyAsync(member, "led");
        await elections.ResignAsync(new ResignRequest { Leader = won.Leader });
    }

    private static async Task UseExclusivelyAsync(ConnectedMember member, string key)
    {
        Assert.Null(member.Store.Put(new(key, "in use") { PrevKv = true }).Value.PrevKv);
        await member.Client.DeleteAsync(KeySelector.Exactly(key), default);
    }
}
