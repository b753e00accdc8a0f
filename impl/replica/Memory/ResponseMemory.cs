using Grpc.Core;
using Vigil.Core;
using Vigil.Seams;

namespace Vigil.Replica;

/// <summary>The reservations for the responses of one call. Not thread-safe.</summary>
/// <remarks>A call never waits while it holds memory for responses, so calls can't deadlock each other.</remarks>
/// <param name="account">The shares.</param>
/// <param name="context">The call of a client.</param>
internal sealed class ResponseMemory(MemoryAccount account, ServerCallContext context) : IResponseMemory, IDisposable
{
    /// <summary>How often the heap is measured for a response that exceeds its share.</summary>
    private const int HeapChecks = 5;

    /// <summary>How many times their size pairs take if they aren't pinned: the pairs, and their encoding.</summary>
    private const int Copies = 2;

    private List<MemoryShare.Reservation>? _reservations;
    private List<IDisposable>? _keptFiles;
    private ICallTransport? _transport;

    /// <summary>The memory that was requested since the last release, and the memory that is reserved.</summary>
    private long _requestedCost, _reservedCost;

    /// <summary>The part of the requested memory that is for a search, and that its pairs haven't reused yet.</summary>
    private long _searchCost;

    /// <summary>The time after which a wait for memory fails.</summary>
    public TimeSpan MaxWait { get; init; } = MemoryShare.MaxWait;

    /// <summary>What the caller can do about a response that doesn't fit.</summary>
    public string Remedy { get; init; } = "request fewer keys at a time";

    /// <summary>The pins of the store; null if responses need message objects for their pairs.</summary>
    public ReadPins? Pins { get; init; }

    /// <inheritdoc cref="ICallTransport.Output"/>
    public IMessageOutput? Output => IsMetered ? account.TransportOf(context)?.Output : null;

    /// <summary>The size of the pairs that were requested since the last release.</summary>
    public long RequestedBytes => _requestedCost / Copies;

    /// <summary>Whether a reservation has failed, so that the caller must call <see cref="WaitAsync"/>.</summary>
    public bool IsBusy { get; private set; }

    /// <inheritdoc/>
    public bool CanPin => Pins is not null && FindTransport() is { IsPaced: true };

    /// <remarks>Locks and elections read single keys through the KV service, in calls that may never end.</remarks>
    private bool IsMetered => context.Method.StartsWith("/etcdserverpb.", StringComparison.Ordinal);

    private long SmallCost => Copies * account.Plan.SmallResponseBytes;

    /// <inheritdoc/>
    public bool TryReserve(long bytes) => TryCover(Copies * bytes);

    /// <inheritdoc/>
    public bool TryReserveSearch(long bytes)
    {
        var listBytes = _searchCost + bytes;
        var isCovered = TryCover(listBytes);
        _searchCost = listBytes;
        if (isCovered)
        {
            account.Heap?.KeepRoom(listBytes);
        }

        return isCovered;
    }

    /// <inheritdoc/>
    public bool TryPin(PinnedPairs pairs)
    {
        // Values in the store's memory cost nothing, unless earlier responses already keep much compacted memory.
        var paysForValues = pairs.SharedBytes > SmallCost && Pins?.CountKeptGarbage() > account.Plan.KeptGarbageBytes;
        if (!TryCover(pairs.OwnBytes + (paysForValues ? pairs.SharedBytes : 0)) || Pins is null)
        {
            return false;
        }

        (_keptFiles ??= []).Add(pairs.Keep(Pins, AbortIfStalled));
        return true;
    }

    /// <summary>Reserves an exact amount of memory. If that fails, call <see cref="WaitAsync"/>.</summary>
    public bool TryCover(long cost)
    {
        var reused = Math.Min(cost, _searchCost);
        (_requestedCost, _searchCost) = (_requestedCost + cost - reused, _searchCost - reused);
        var isCovered = _requestedCost <= Math.Max(_reservedCost, SmallCost);
        if (IsBusy || isCovered || FindTransport() is null)
        {
            return !IsBusy;
        }

        // A stream adds many small responses between two flushes.
        var total = _requestedCost + SmallCost;
        if (total <= account.Plan.LargeResponseBytes
            && ShareFor(total).TryReserve(total - _reservedCost, _transport) is { } added)
        {
            account.Heap?.KeepRoom(total - _reservedCost);
            Keep(added, total);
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
        Invariant.Holds(IsBusy, "No reservation has failed.");
        var needed = _requestedCost;
        Release();

        // The response may grow during the wait.
        var cost = needed + (needed / 8);
        Keep(await ShareFor(cost).ReserveAsync(cost, _transport, MaxWait, cancellationToken), cost);
        if (needed > account.Plan.LargeResponseBytes && !await WaitForHeapAsync(needed, cancellationToken))
        {
            Release();
            account.LargeResponses.Report(Shortage.Rejected);
            throw new InsufficientMemoryException(
                $"the response needs {needed} bytes, and not enough memory is free; {Remedy}");
        }

        account.Heap?.KeepRoom(needed);
    }

    /// <summary>Repeats a read that reserves from this object, until there is memory for it.</summary>
    public async ValueTask<T> ReadAsync<T>(Func<ValueTask<T>> read, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return await read();
            }
            catch (MemoryBusyException)
            {
                await WaitAsync(cancellationToken);
            }
        }
    }

    /// <summary>Releases half of the memory, because either the pairs or their encoding are no longer needed.</summary>
    /// <remarks>Nothing more may be reserved before the next release.</remarks>
    public void KeepOneCopy() => _reservations?.ForEach(static reservation => reservation.Halve());

    /// <summary>Reads the pairs of a command's result, and waits for memory if necessary.</summary>
    /// <exception cref="RpcException">The pairs don't fit. The status says if the command has written.</exception>
    public async ValueTask<CommandResult> ReadAsync(CommandResult result, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return result.Read(this);
            }
            catch (MemoryBusyException)
            {
                await WaitOrDiscardAsync(result, cancellationToken);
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
        _keptFiles?.ForEach(static files => files.Dispose());
        _keptFiles?.Clear();
        (_requestedCost, _reservedCost, _searchCost, IsBusy) = (0, 0, 0, false);
    }

    /// <inheritdoc/>
    void IDisposable.Dispose() => Release();

    /// <remarks>Callers take <see cref="StatusCode.ResourceExhausted"/> to mean that nothing was written.</remarks>
    private static RpcException LostResponse(string cause) =>
        new(new Status(StatusCode.Unknown, WireBinding.OutOfMemoryFor(cause).Detail));

    /// <summary>A stalled client must not keep the disk space of compacted values. Any thread may call this.</summary>
    private void AbortIfStalled()
    {
        if (_transport is { } transport && transport.StalledFor >= MemoryShare.StallTime)
        {
            account.Responses.Report(Shortage.Aborted);
            transport.Abort();
        }
    }

    private async Task WaitOrDiscardAsync(CommandResult result, CancellationToken cancellationToken)
    {
        try
        {
            await WaitAsync(cancellationToken);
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

    private async Task<bool> WaitForHeapAsync(long bytes, CancellationToken cancellationToken)
    {
        for (var check = 1; account.Free?.HasRoomFor(bytes) == false; check++)
        {
            if (check == HeapChecks)
            {
                return false;
            }

            await LongTimers.DelayAsync(TimeSpan.FromMilliseconds(250), account.Time, cancellationToken);
        }

        return true;
    }

    private void Keep(MemoryShare.Reservation reservation, long totalCost)
    {
        (_reservations ??= []).Add(reservation);
        _reservedCost = totalCost;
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
