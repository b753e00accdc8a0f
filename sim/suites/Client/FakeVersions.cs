using Grpc.Core;
using Vigil.Api;

namespace Vigil.Sim.Suites;

/// <summary>Reports a version of etcd that sends requested progress after the events, as the fake servers do.</summary>
internal sealed class FakeVersions(ResponseFaults trouble) : Maintenance.MaintenanceBase
{
    /// <inheritdoc/>
    public override async Task<StatusResponse> Status(StatusRequest request, ServerCallContext context)
    {
        await trouble.InjectAsync(context);
        return new StatusResponse { Header = new ResponseHeader(), Version = "3.5.8" };
    }
}
