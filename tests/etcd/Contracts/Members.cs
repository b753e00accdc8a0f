using Grpc.Core;
using Vigil.Api;
using Vigil.Client;

namespace Vigil.Tests.Etcd.Contracts;

/// <summary>Three members of etcd, real or simulated, with an operator who disturbs them.</summary>
internal abstract class Members
{
    public const int Count = 3;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    public abstract TimeProvider Clock { get; }

    /// <summary>Returns the connection to one member.</summary>
    public abstract CallInvoker Connect(int member);

    /// <summary>Creates a client that begins with one member and knows all.</summary>
    public abstract VigilClient CreateClient(int first, VigilClientOptions? options = null);

    /// <summary>Kills a member, and starts it again.</summary>
    public abstract Task RestartAsync(int member);

    /// <summary>Begins or ends a disturbance. Only simulated members must be told to send temporary errors.</summary>
    public virtual void ExpectErrors(bool areExpected)
    {
    }

    public async Task<Version> ReadVersionAsync() => Version.Parse((await ReadStatusAsync(0)).Version);

    /// <summary>Waits until all members follow one leader.</summary>
    public async Task<int> FindLeaderAsync()
    {
        while (true)
        {
            var all = await Task.WhenAll(Enumerable.Range(0, Count).Select(ReadStatusAsync));
            var leader = Array.FindIndex(all, one => all.All(other => other.Leader == one.Header.MemberId));
            if (leader >= 0)
            {
                return leader;
            }

            await Task.Delay(PollInterval, Clock);
        }
    }

    /// <summary>Moves the leadership to the next member.</summary>
    public async Task MoveLeaderAsync()
    {
        var leader = await FindLeaderAsync();
        var next = (await ReadStatusAsync((leader + 1) % Count)).Header.MemberId;
        var maintenance = new Maintenance.MaintenanceClient(Connect(leader));
        while (await FindLeaderAsync() == leader)
        {
            // An attempt can time out, or find that the leadership has moved.
            await Task.WhenAny(maintenance.MoveLeaderAsync(new() { TargetID = next }).ResponseAsync);
        }
    }

    private async Task<StatusResponse> ReadStatusAsync(int member)
    {
        while (true)
        {
            try
            {
                return await new Maintenance.MaintenanceClient(Connect(member)).StatusAsync(new());
            }
            catch (RpcException failure) when (BrokenConnection.Ended(failure))
            {
                await Task.Delay(PollInterval, Clock);
            }
        }
    }
}
