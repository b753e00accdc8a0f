using Grpc.Core;
using Vigil.Seams;

namespace Vigil.Replica;

/// <summary>The shares of a member's memory. <see cref="MemoryPlan"/> describes each share.</summary>
internal sealed class MemoryAccount
{
    /// <summary>The copies that a write makes: in an encoder, its WAL entry, the WAL's buffer and a segment.</summary>
    private const int ProposalCopies = 4;

    /// <summary>Creates the shares.</summary>
    /// <param name="plan">The sizes of the shares.</param>
    /// <param name="time">The clock; only monotonic time matters.</param>
    /// <param name="report">Called with the name of a share for each shortage; null for no report.</param>
    /// <param name="heap">The heap from which clients' calls can borrow; null if they can't.</param>
    public MemoryAccount(
        MemoryPlan plan, TimeProvider time, Action<string, Shortage>? report = null, IHeap? heap = null)
    {
        (Plan, Time, Heap) = (plan, time, heap);
        Free = heap is null ? null : new FreeMemory(heap, plan.HeapBytes + plan.RuntimeBytes);
        Requests = new(plan.RequestBytes, time, Report("requests"), Free) { MaxWaiting = plan.MaxWaitingRequests };
        ParsedRequests = new(plan.RequestBytes, time, Report("requests"));
        Proposals = new(plan.ProposalBytes, time, Report("proposals"));
        PeerEntries = new(plan.PeerEntryBytes, time, Report("entries"));
        Responses = new(plan.ResponseBytes, time, Report("responses"), Free);
        LargeResponses = new(plan.LargeResponseBytes, time, Report("responses"), Free);
        Streams = new(plan.StreamBytes, time, Report("streams"));
        Connections = new(plan.ConnectionBytes, time, Report("connections"), Free);
        Blocks = new(plan.PooledBytes);

        Action<Shortage> Report(string share) => shortage => report?.Invoke(share, shortage);
    }

    public MemoryPlan Plan { get; }

    public TimeProvider Time { get; }

    /// <summary>Null if the heap is not measured.</summary>
    public IHeap? Heap { get; }

    /// <summary>Null if the heap is not measured.</summary>
    public FreeMemory? Free { get; }

    /// <summary>The budget that an embedded store shares with its process; null for a server.</summary>
    public HeapBudget? Shared { get; init; }

    public MemoryShare Requests { get; }

    /// <summary>The share of the large requests that were received, and are parsed and executed.</summary>
    /// <remarks>No client can delay this stage, so borrowing would gain nothing.</remarks>
    public MemoryShare ParsedRequests { get; }

    public MemoryShare Proposals { get; }

    public MemoryShare PeerEntries { get; }

    public MemoryShare Responses { get; }

    public MemoryShare LargeResponses { get; }

    /// <summary>The share of <see cref="StreamMemory"/>. It doesn't borrow, because it might never repay.</summary>
    public MemoryShare Streams { get; }

    public MemoryShare Connections { get; }

    public BlockPool Blocks { get; }

    /// <summary>The bytes that are reserved in all shares.</summary>
    public long UsedBytes => Requests.UsedBytes + ParsedRequests.UsedBytes + Proposals.UsedBytes
        + PeerEntries.UsedBytes + Responses.UsedBytes + LargeResponses.UsedBytes;

    /// <summary>Finds the transport of a call; null for a call within this process.</summary>
    public Func<ServerCallContext, ICallTransport?> TransportOf { get; init; } = static call => call as ICallTransport;

    /// <summary>Reserves memory for a request, before its body is read.</summary>
    /// <returns>Releases the memory; null for a small request.</returns>
    /// <exception cref="RpcException">There are too many requests.</exception>
    public async ValueTask<IDisposable?> ReserveRequestAsync(
        long bytes, ICallTransport? transport, CancellationToken cancellationToken) => bytes > Plan.SmallRequestBytes
            ? await Requests.ReserveAsync(bytes, transport, cancellationToken)
            : null;

    /// <summary>Reserves memory for a write, before it is copied into a WAL entry.</summary>
    /// <returns>Releases the memory; null for a small write.</returns>
    /// <exception cref="RpcException">The wait took too long.</exception>
    public async ValueTask<IDisposable?> ReserveProposalAsync(
        long bytes, TimeSpan maxWait, CancellationToken cancellationToken)
    {
        if (bytes <= Plan.SmallRequestBytes)
        {
            return null;
        }

        var reservation = await Proposals.ReserveAsync(bytes, holder: null, maxWait, cancellationToken);

        // Smaller writes are covered when they are admitted. This one may have waited since then.
        if (bytes > Plan.UnmeasuredBytes)
        {
            Heap?.KeepRoom(ProposalCopies * bytes);
        }

        return reservation;
    }

    /// <summary>Reserves memory to parse and execute a large request, after its body was received.</summary>
    /// <returns>Releases the memory.</returns>
    /// <exception cref="RpcException">There are too many requests.</exception>
    public async ValueTask<IDisposable> ReserveParsedAsync(long bytes, CancellationToken cancellationToken) =>
        await ParsedRequests.ReserveAsync(bytes, holder: null, cancellationToken);
}
