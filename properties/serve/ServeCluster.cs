using Vigil.Api;
using Vigil.Client;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Properties.Serve;

/// <summary>Three members, as their operator sees them.</summary>
internal sealed class ServeCluster
{
    private static readonly string[] Names = ["a", "b", "c"];
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    private readonly SimWorld _world;

    public ServeCluster(SimWorld world, WorldOptions options)
    {
        _world = world;
        Flags = new MemberFlags(new WorkloadRandom(world.Scheduler.Choices), options, Names);
        Members = [.. Names.Select(name => new ServeMember(world, Flags, name))];
    }

    public MemberFlags Flags { get; }

    public IReadOnlyList<ServeMember> Members { get; }

    /// <summary>The member that leads in the highest term; null if none says so.</summary>
    public async Task<ServeMember?> FindLeaderAsync() =>
        Members.Zip(await Task.WhenAll(Members.Select(static member => member.StatusAsync())))
            .Where(static one => one.Second is { } status && status.Leader == status.Header.MemberId)
            .OrderBy(static one => one.Second?.RaftTerm).LastOrDefault().First;

    /// <summary>Asks the leader, if there is one, to hand over.</summary>
    public async Task MoveLeaderAsync(int to)
    {
        if (await FindLeaderAsync() is { } leader
            && await Members[Math.Abs(to) % Members.Count].StatusAsync() is { } next)
        {
            await leader.TryAsync(client => client.MoveLeaderAsync(next.Header.MemberId, default));
        }
    }

    /// <summary>Stops a member of a healthy cluster. A leader must hand over, so that nobody waits.</summary>
    public async Task StopAsync(ServeMember member)
    {
        var id = (await member.StatusAsync())?.Header.MemberId;
        await member.StopAsync();
        await Task.Delay(100);
        var others = await Task.WhenAll(Members.Except([member]).Select(static one => one.StatusAsync()));
        if (id is not null && Array.TrueForAll(others, status => status?.Leader == id))
        {
            _world.Fail(Law.Available.Name, $"{member.Name} was stopped, and has not handed its leadership over.");
        }
    }

    /// <summary>Starts the members that are down, and waits until each serves, without an alarm.</summary>
    public async Task HealAsync()
    {
        foreach (var member in Members)
        {
            await UntilAsync($"{member.Name} serves without an alarm", async () =>
            {
                Members.Where(static one => !one.Machine.IsAlive).ToList().ForEach(static one => one.Machine.Restart());
                return await member.TryAsync(client => client.AlarmAsync(new AlarmRequest(), default)) is { Alarms: [] }
                    && await member.TryAsync(client => client.GetAsync(KeySelector.Prefix("-"), default)) is not null;
            });
        }
    }

    /// <summary>Waits for something that must happen while there is no fault.</summary>
    public async Task UntilAsync(string what, Func<Task<bool>> isDone)
    {
        for (var end = _world.Clock.GetUtcNow() + Timeout; !await isDone(); await Task.Delay(500))
        {
            if (_world.Clock.GetUtcNow() > end)
            {
                _world.Fail(Law.Convergence.Name, $"After {Timeout.TotalMinutes} minutes it is not true that {what}.");
            }
        }
    }
}
