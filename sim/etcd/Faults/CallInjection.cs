using Vigil.Model;
using Vigil.Sim.Engine;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Etcd;

/// <summary>Injects one <see cref="CallFault"/> at a message, which is held back meanwhile.</summary>
/// <param name="context">The state of the script.</param>
/// <param name="message">The message.</param>
/// <param name="site">The beginning of the sites of the fault's choices.</param>
internal sealed class CallInjection(FaultContext context, CallMessage message, string site)
{
    private ClientView Client => message.Client;

    /// <summary>Resets the connection of the call.</summary>
    public void Reset() => context.Reset(Client, message.Call);

    /// <summary>Delays the message.</summary>
    public Task DelayAsync()
    {
        var what = message.Moment == MessageMoment.BeforeRequest ? "request" : "response";
        context.Log(Client.Name, $"the next {what} is delayed");
        return ChangeStoreAsync();
    }

    /// <summary>Kills the client, and starts it again.</summary>
    public Task CrashAsync() => StrikeProgramAsync(Disturbances.Restart);

    /// <summary>Kills the client between two steps of its code. The store usually stays as it is then.</summary>
    public Task CrashInHandlerAsync()
    {
        if (!context.IsLong)
        {
            return CrashAsync();
        }

        context.EndScript();
        return context.StrikeAsync(Disturbances.Restart, Client, () => context.OutageAsync(site));
    }

    /// <summary>Deletes a key that the client has written.</summary>
    public Task DeleteKeyAsync()
    {
        var key = context.Choose($"{site}.key", Client.Keys.ToList());
        context.Log(StoreHistory.TraceName, $"an operator deletes {key}, which {Client.Name} has written");
        return context.Servers.WriteIfSpaceAsync([new DeleteRangeRequest(KeyRange.Of(key))]);
    }

    /// <summary>Revokes the client's latest lease.</summary>
    public Task RevokeAsync()
    {
        context.Log(StoreHistory.TraceName, $"an operator revokes lease {Client.Leases[^1]:x} of {Client.Name}");
        return context.Servers.RevokeAsync(Client.Leases[^1]);
    }

    /// <summary>Pauses the client.</summary>
    public Task PauseAsync() => StrikeProgramAsync(Disturbances.Pause);

    /// <summary>Sends SIGTERM to the client, whose call continues, and starts the client again.</summary>
    public Task StopAsync()
    {
        message.Pipe?.Release();
        return StrikeProgramAsync(Disturbances.Stop);
    }

    /// <summary>Sets the client's wall clock wrong for a while.</summary>
    /// <param name="sign">1 to set the clock ahead, or -1 to set it back.</param>
    public async Task JumpClockAsync(int sign)
    {
        var jump = sign * context.Calls.Times.Long;
        context.Calls.Expectations.CountFault();
        Client.Machine.JumpClock(jump);
        await ChangeStoreAsync();
        Client.Machine.JumpClock(-jump);
    }

    /// <summary>Refuses the client's connections while the store changes.</summary>
    /// <param name="compacts">Whether the changes are always compacted.</param>
    public async Task DisconnectAsync(bool compacts)
    {
        context.Log(Client.Name, "disconnected");
        await context.Refuse(Client, context.Servers.Names).HealAfterAsync(ChangeStoreAsync(compacts));
        context.World.Log(Client.Name, "can connect again");
    }

    /// <summary>Drops the client's packets while the store changes.</summary>
    /// <param name="staysHalfOpen">Whether the old connections then stay silent.</param>
    public async Task SilenceAsync(bool staysHalfOpen)
    {
        context.Log(Client.Name, "disconnected: packets are dropped");
        var silence = context.Network.Block(Route.Between(Client.Name, context.Servers.Names));
        await ChangeStoreAsync();
        context.EndSilence(Client, silence, staysHalfOpen, isLate: context.OnceIn($"{site}.late", 2));
        context.World.Log(Client.Name, "can connect again");
    }

    /// <summary>Injects a fault of the member that the call goes to. The message then meets that fault.</summary>
    public async Task StrikeMemberAsync(EtcdFaults kind)
    {
        // A write of the script that met the fault would have an unknown outcome.
        await context.WriteAsync(count: 0);
        var fault = new MemberFaults(context).RunAsync(kind, Client, site, message.Call.ServerName);
        await context.World.Delay(FaultContext.Moment);
        message.Pipe?.Release();
        await fault;
    }

    private Task StrikeProgramAsync(Disturbances kind) =>
        Client.IsAtWork ? context.StrikeAsync(kind, Client, ChangeStoreAsync) : Task.CompletedTask;

    private Task ChangeStoreAsync() => ChangeStoreAsync(compacts: false);

    /// <summary>Lets the fault last. Meanwhile, the script usually continues, and is sometimes compacted.</summary>
    private async Task ChangeStoreAsync(bool compacts)
    {
        if (compacts || context.Choose($"{site}.changes", false, true, true))
        {
            await context.WriteSomeAsync(site);
            if (compacts || (context.Allows(EtcdFaults.Compaction) && context.OnceIn($"{site}.compacts", 3)))
            {
                await context.CompactAsync(Client, site);
            }
        }

        await context.OutageAsync(site);
    }
}
