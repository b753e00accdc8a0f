using Grpc.Core;
using Vigil.Seams;

namespace Vigil.Server.Memory;

/// <summary>The shares of a member's memory. <see cref="MemoryPlan"/> describes each share.</summary>
/// <param name="plan">The sizes of the shares.</param>
/// <param name="time">The clock; only monotonic time matters.</param>
/// <param name="report">Called with the name of a share for each shortage; null for no report.</param>
internal sealed class MemoryAccount(MemoryPlan plan, TimeProvider time, Action<string, Shortage>? report = null)
{
    /// <summary>How many times its size a request takes: its body, the parsed message, and its WAL entry.</summary>
    private const int RequestCopies = 3;

    public MemoryPlan Plan { get; } = plan;

    public TimeProvider Time { get; } = time;

    public MemoryShare Requests { get; } = new(plan.RequestBytes, time, kind => report?.Invoke("requests", kind))
    {
        MaxWaiting = plan.MaxWaitingRequests,
    };

    public MemoryShare Proposals { get; } = new(plan.ProposalBytes, time, kind => report?.Invoke("proposals", kind));

    public MemoryShare PeerEntries { get; } = new(plan.PeerEntryBytes, time, kind => report?.Invoke("entries", kind));

    public MemoryShare Responses { get; } = new(plan.ResponseBytes, time, kind => report?.Invoke("responses", kind));

    public MemoryShare LargeResponses { get; } =
        new(plan.LargeResponseBytes, time, kind => report?.Invoke("responses", kind));

    public BlockPool Blocks { get; } = new(plan.PooledBytes);

    /// <summary>The bytes that are reserved in all shares.</summary>
    public long UsedBytes => Requests.UsedBytes + Proposals.UsedBytes + PeerEntries.UsedBytes + Responses.UsedBytes
        + LargeResponses.UsedBytes;

    /// <summary>Finds the transport of a call; null for a call within this process.</summary>
    public Func<ServerCallContext, ICallTransport?> TransportOf { get; init; } = static call => call as ICallTransport;

    /// <summary>Measures whether at most the given bytes of the heap are in use.</summary>
    public Func<long, bool> UsesAtMost { get; init; } = static _ => true;

    /// <summary>Reserves memory for a request, before its body is read.</summary>
    /// <returns>Releases the memory; null for a small request.</returns>
    /// <exception cref="RpcException">There are too many requests.</exception>
    public async ValueTask<IDisposable?> ReserveRequestAsync(
        long bytes, ICallTransport? transport, CancellationToken cancellationToken) => bytes > Plan.SmallRequestBytes
            ? await Requests.ReserveAsync(RequestCopies * bytes, transport, cancellationToken)
            : null;
}
