using Grpc.Core;
using Vigil.Api;

namespace Vigil.Sim.Suites;

/// <summary>Renews leases. The TTL grows by one second with each response, which makes them distinguishable.</summary>
internal sealed class FakeLeases(ResponseFaults trouble) : Lease.LeaseBase
{
    private readonly SortedDictionary<long, long> _seconds = [];

    /// <summary>The TTL in the last response for a lease; 0 before the first.</summary>
    public long SecondsOf(long lease) => _seconds.GetValueOrDefault(lease);

    /// <inheritdoc/>
    public override async Task LeaseKeepAlive(
        IAsyncStreamReader<LeaseKeepAliveRequest> requests,
        IServerStreamWriter<LeaseKeepAliveResponse> responses,
        ServerCallContext context)
    {
        while (await requests.MoveNext(context.CancellationToken))
        {
            await trouble.InjectAsync(context);
            var lease = requests.Current.ID;
            _seconds[lease] = SecondsOf(lease) + 1;
            await responses.WriteAsync(new LeaseKeepAliveResponse { ID = lease, TTL = _seconds[lease] });
        }
    }
}
