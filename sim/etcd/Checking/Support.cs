using Grpc.Core;
using Vigil.Api;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Etcd;

/// <summary>What a store supports, and what a check must leave out.</summary>
/// <param name="Features">The features to check.</param>
internal sealed record Support(AdapterFeatures Features)
{
    /// <summary>Whether the store has the call <c>Compact</c>.</summary>
    public bool HasCompaction { get; init; } = true;

    /// <summary>What is left out, each with the reason.</summary>
    public IReadOnlyList<string> LeftOut { get; init; } = [];

    /// <summary>Whether a failure says nothing about a call, because it may not have reached the service.</summary>
    public static bool MayBeTransient(RpcException failure) => failure.StatusCode
        is StatusCode.Unavailable or StatusCode.Cancelled or StatusCode.DeadlineExceeded or StatusCode.Internal;

    /// <summary>Removes features.</summary>
    /// <param name="features">The features; those that are already removed are ignored.</param>
    /// <param name="reason">A clause that says why.</param>
    public Support Without(AdapterFeatures features, string reason) => (Features & features) is var removed and not 0
        ? this with { Features = Features & ~removed, LeftOut = [.. LeftOut, $"{removed}, because {reason}"] }
        : this;

    /// <summary>Removes the calls that a server doesn't implement. The requests change nothing.</summary>
    /// <param name="server">The connection.</param>
    /// <param name="isImplemented">Makes a call, and returns whether the server has it.</param>
    public async Task<Support> ProbeAsync(
        CallInvoker server, Func<Func<CancellationToken, Task>, Task<bool>> isImplemented)
    {
        var (keys, leases, found) = (new KV.KVClient(server), new Lease.LeaseClient(server), this);
        if (Features.HasFlag(AdapterFeatures.Transactions)
            && !await isImplemented(async stop => await keys.TxnAsync(new(), cancellationToken: stop)))
        {
            found = found.Without(
                AdapterFeatures.Transactions | AdapterFeatures.NestedTransactions, "Txn is unimplemented");
        }

        var missingLease = new LeaseRevokeRequest { ID = int.MaxValue };
        if (Features.HasFlag(AdapterFeatures.Leases)
            && !await isImplemented(async stop => await leases.LeaseRevokeAsync(missingLease, cancellationToken: stop)))
        {
            found = found.Without(AdapterFeatures.Leases, "LeaseRevoke is unimplemented");
        }

        return !Features.HasFlag(AdapterFeatures.FutureRevisions) || await isImplemented(CompactFutureAsync)
            ? found
            : found with
            {
                HasCompaction = false,
                LeftOut = [.. found.LeftOut, "compaction, because Compact is unimplemented"],
            };

        async Task CompactFutureAsync(CancellationToken stop)
        {
            await keys.CompactAsync(new() { Revision = long.MaxValue }, cancellationToken: stop);
            throw new BrokenException(
                "The store accepted a compaction at a future revision. Reject it with EtcdErrors.FutureRev, or exclude "
                + $"the feature {AdapterFeatures.FutureRevisions}.");
        }
    }
}
