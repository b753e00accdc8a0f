using static Vigil.Properties.Threads.Inputs;

namespace Vigil.Properties.Threads.Clients;

/// <summary>Threads share a session and its recipes.</summary>
[Trait("Category", "Long")]
public sealed class RecipeTests
{
    private static readonly ConcurrentTest<RecipeUser> Users =
        Concurrently.Test(() => new RecipeUser()).WithMaxCalls(before: 1, perThread: 2, after: 1);

    [Simulated(Executions = 500)]
    public Task A_lock_has_one_holder() => Users
        .Operation(user => user.LockAsync().MustSucceedAsync())
        .Operation(user => user.AcquireAsync().MustSucceedAsync())
        .Operation(user => user.WriteLockAsync().MustSucceedAsync())
        .Operation(user => user.ReadLockAsync().MustSucceedAsync())
        .Operation(user => user.CampaignAsync().MustSucceedAsync()).OnThread(1)
        .WithoutValues()
        .CheckAsync();

    [Simulated(Executions = 500)]
    public Task Commits_are_linearizable() => Users
        .Operation(user => user.IncrementAsync())
        .Operation(Ids, (user, item) => user.EnqueueAsync(item).MustSucceedAsync())
        .Operation(user => user.Barrier.CloseAsync(default))
        .Operation(user => user.Barrier.OpenAsync(default))
        .Finally(user => user.DrainAsync())
        .CheckAsync();

    [Simulated(Executions = 500)]
    public Task A_cache_shows_the_writes_that_callers_wait_for() => Users
        .Operation(Inputs.Keys, (user, key) => user.ReadOwnWriteAsync(key).MustSucceedAsync())
        .Operation(user => user.Member.Channel.Break())
        .WithoutValues()
        .CheckAsync();

    [Simulated(Executions = 500)]
    public Task Renewals_on_a_shared_stream_get_their_own_responses() => Concurrently.Test(CreateWithLease)
        .Operation(Ids, async (member, id) => (await member.Client.KeepLeaseAliveOnceAsync(id, default)).TTL, "Renew")
        .Operation(member => member.Channel.Break())
        .CheckAsync();

    private static ConnectedMember CreateWithLease()
    {
        var member = new ConnectedMember();
        member.Client.GrantLeaseAsync(new Api.LeaseGrantRequest { ID = 1, TTL = 3600 }, default).Wait();
        return member;
    }
}
