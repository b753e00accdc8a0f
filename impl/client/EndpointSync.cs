using Grpc.Core;
using Vigil.Api;
using Vigil.Seams;

namespace Vigil.Client;

/// <summary>Replaces a client's endpoints by those of the current members. Thread-safe.</summary>
/// <param name="ring">The endpoints in use.</param>
/// <param name="connections">Opens the connections to new ones.</param>
/// <param name="listMembers">Asks the cluster for its members.</param>
/// <param name="time">The clock for the interval.</param>
internal sealed class EndpointSync(
    Endpoints ring,
    Connections connections,
    Func<CancellationToken, Task<MemberListResponse>> listMembers,
    TimeProvider time)
{
    /// <inheritdoc cref="VigilClient.SyncEndpointsAsync" path="/summary|/returns"/>
    public async Task<IReadOnlyList<string>> SyncAsync(CancellationToken cancellationToken)
    {
        var members = await listMembers(cancellationToken);
        string[] addresses =
        [
            .. members.Members.Where(member => member is { Name.Length: > 0, IsLearner: false })
                .SelectMany(member => member.ClientURLs),
        ];
        if (addresses.Length > 0)
        {
            ring.Replace([.. addresses.Select(connections.To)]);
        }

        return addresses;
    }

    /// <summary>Synchronizes after every <paramref name="interval"/>, until the token is canceled.</summary>
    public async Task KeepSyncedAsync(TimeSpan interval, CancellationToken ending)
    {
        while (!ending.IsCancellationRequested)
        {
            try
            {
                await LongTimers.DelayAsync(interval, time, ending);
                await SyncAsync(ending);
            }
            catch (Exception e) when (e is RpcException or OperationCanceledException)
            {
                // The member list is unavailable at the moment, so the known endpoints stay in use until the next
                // attempt.
            }
        }
    }
}
