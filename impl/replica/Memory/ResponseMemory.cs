using Grpc.Core;
using Vigil.Core;
using Vigil.Seams;
using Vigil.Server.Mapping;

namespace Vigil.Server.Memory;

/// <summary>The reservations for the responses of one call. Not thread-safe.</summary>
/// <remarks>A call never waits while it holds memory for responses, so calls can't deadlock each other.</remarks>
internal sealed class ResponseMemory(MemoryAccount account, ServerCallContext context) : IResponseMemory, IDisposable
{
    /// <summary>How often the heap is measured for a response that exceeds its share.</summary>
    private const int HeapChecks = 5;

    private List<IDisposable>? _reservations;
    private ICallTransport? _transport;

    /// <summary>The size of the responses that the reservations cover.</summary>
    private long _coveredBytes;

    /// <summary>The time after which a wait for memory fails.</summary>
    public TimeSpan MaxWait { get; init; } = MemoryShare.MaxWait;

    /// <inheritdoc cref="ICallTransport.Output"/>
    public IMessageOutput? Output => IsMetered ? account.TransportOf(context)?.Output : null;

    /// <summary>The size of the responses that were requested since the last release.</summary>
    public long RequestedBytes { get; private set; }

    /// <summary>Whether a reservation has failed, so that the caller must call <see cref="WaitAsync"/>.</summary>
    public bool IsBusy { get; private set; }

    /// <remarks>Locks and elections read single keys through the KV service, in calls that may never end.</remarks>
    private bool IsMetered => context.Method.StartsWith("/etcdserverpb.", StringComparison.Ordinal);

    /// <inheritdoc/>
    public bool TryReserve(long bytes)
    {
        RequestedBytes += bytes;
        var isCovered = RequestedBytes <= Math.Max(_coveredBytes, account.Plan.SmallResponseBytes);
        if (IsBusy || isCovered || FindTransport() is not { } transport)
        {
            return !IsBusy;
        }

        // A stream adds many small responses between two flushes.
        var covered = RequestedBytes + account.Plan.SmallResponseBytes;
        var cost = transport.ResponseCopies * covered;
        if (cost <= account.Plan.LargeResponseBytes
            && ShareFor(cost).TryReserve(transport.ResponseCopies * (covered - _coveredBytes), transport) is { } added)
        {
            Keep(added, covered);
            return true;
        }

        IsBusy = true;
        return false;
    }

    /// <summary>Waits for the memory that was requested. The next calls of <see cref="TryReserve"/> use it.</summary>
    /// <exception cref="RpcException">There are too many requests.</exception>
    /// <exception cref="InsufficientMemoryException">The response doesn't fit even though it is alone.</exception>
    public async Task WaitAsync(CancellationToken cancellationToken)
    {
        var transport = _transport ?? throw Invariant.Unreachable("No reservation has failed.");
        var needed = transport.ResponseCopies * RequestedBytes;

        // The response may grow during the wait.
        var covered = RequestedBytes + (RequestedBytes / 8);
        var cost = transport.ResponseCopies * covered;
        Release();

        // An eighth of the heap stays free for writes.
        var leftForOthers = account.Plan.HeapBytes - (account.Plan.HeapBytes / 8) - needed;
        if (leftForOthers > 0)
        {
            Keep(await ShareFor(cost).ReserveAsync(cost, transport, MaxWait, cancellationToken), covered);
            if (needed <= account.Plan.LargeResponseBytes || await ShrinksToAsync(leftForOthers, cancellationToken))
            {
                return;
            }
        }

        Release();
        account.LargeResponses.Report(Shortage.Rejected);
        throw new InsufficientMemoryException(
            $"the response needs {needed} bytes until it is sent, and not enough memory is free; request fewer keys at"
            + " a time");
    }

    /// <summary>Reads the pairs of a command's result, and waits for memory if necessary.</summary>
    /// <exception cref="RpcException">The pairs don't fit. The status says if the command has written.</exception>
    public async ValueTask<CommandResult> ReadAsync(CommandResult result)
    {
        while (true)
        {
            try
            {
                return result.Read(this);
            }
            catch (MemoryBusyException)
            {
                await WaitOrDiscardAsync(result);
            }
            catch (InsufficientMemoryException e) when (result.Value is UnreadAnswer { Written: not null })
            {
                throw LostResponse(e.Message);
            }
        }
    }

    /// <summary>Releases the memory of the responses that were sent.</summary>
    public void Release()
    {
        _reservations?.ForEach(static reservation => reservation.Dispose());
        _reservations?.Clear();
        _coveredBytes = 0;
        RequestedBytes = 0;
        IsBusy = false;
    }

    /// <inheritdoc/>
    void IDisposable.Dispose() => Release();

    /// <remarks>Callers take <see cref="StatusCode.ResourceExhausted"/> to mean that nothing was written.</remarks>
    private static RpcException LostResponse(string cause) =>
        new(new Status(StatusCode.Unknown, WireBinding.OutOfMemoryFor(cause).Detail));

    private async Task WaitOrDiscardAsync(CommandResult result)
    {
        try
        {
            await WaitAsync(context.CancellationToken);
        }
        catch (Exception e)
        {
            result.Discard();
            if (e is not OperationCanceledException && result.Value is UnreadAnswer { Written: { } revision })
            {
                throw LostResponse($"revision {revision} was written, but there is no memory for the response");
            }

            throw;
        }
    }

    private async Task<bool> ShrinksToAsync(long heapBytes, CancellationToken cancellationToken)
    {
        for (var check = 1; !account.UsesAtMost(heapBytes); check++)
        {
            if (check == HeapChecks)
            {
                return false;
            }

            await LongTimers.DelayAsync(TimeSpan.FromMilliseconds(250), account.Time, cancellationToken);
        }

        return true;
    }

    private void Keep(IDisposable reservation, long coveredBytes)
    {
        (_reservations ??= []).Add(reservation);
        _coveredBytes = coveredBytes;
    }

    private MemoryShare ShareFor(long cost) =>
        cost <= account.Plan.ResponseBytes / 4 ? account.Responses : account.LargeResponses;

    private ICallTransport? FindTransport()
    {
        if (_transport is null && IsMetered)
        {
            _transport = account.TransportOf(context);
            _transport?.DisposeWhenSent(this);
        }

        return _transport;
    }
}
