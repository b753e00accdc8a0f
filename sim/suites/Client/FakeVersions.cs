using Grpc.Core;
using Vigil.Api;

namespace Vigil.Sim.Suites;

/// <summary>Reports a version of etcd that sends requested progress after the events, as the fake servers do.</summary>
/// <param name="trouble">The faults of the responses.</param>
/// <param name="needsRoot">Whether the status is denied, as by etcd 3.6 for other users than root.</param>
internal sealed class FakeVersions(ResponseFaults trouble, bool needsRoot) : Maintenance.MaintenanceBase
{
    /// <inheritdoc/>
    public override async Task<StatusResponse> Status(StatusRequest request, ServerCallContext context)
    {
        await trouble.InjectAsync(context);
        return needsRoot
            ? throw EtcdErrors.PermissionDenied.ToException()
            : new StatusResponse { Header = new ResponseHeader(), Version = "3.5.8" };
    }
}
