using Grpc.Core;
using Vigil.Client;
using Vigil.Model;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Properties.Sequential.Targets;

/// <summary>Reads a watch of a <see cref="VigilClient"/>.</summary>
internal sealed class ClientReader(
    SimWorld world, VigilClient client, VigilClientOptions limits, ModelStore model, List<object> usedOptions)
    : IWatchReader
{
    /// <summary>An upper bound for the encoded size of an event and a header, without keys and values.</summary>
    private const int EventBytes = 120;

    private LibraryWatchChecker _checker = null!;
    private ClientWatchOptions _options = null!;
    private WatchHandle _handle = null!;
    private Enumeration<Api.WatchResponse> _responses = null!;

    /// <summary>The revision after the last completely processed response. The cursor must resume there.</summary>
    private long? _processed;

    public bool HasEnded { get; private set; }

    public Task StartAsync(WatchRequest request, bool requiresLeader, bool savesCursor) =>
        StartAsync(request, request.ToClient() with
        {
            RequireLeader = requiresLeader,
            CursorStore = savesCursor ? new MemoryCursorStore() : null,
            CursorName = savesCursor ? "reader" : "",
        });

    public async Task<bool> ReadAsync()
    {
        _processed = _checker.IsFirstReadOwed || _checker.IsCreationOwed ? _processed : _checker.Watch.Next;
        try
        {
            if (await _responses.ReadAsync(_checker.IsResponseOwed) is { } response)
            {
                _checker.Check(response.ToModel());
                return true;
            }

            _checker.Idle(mayReconnect: true);
            return false;
        }
        catch (WatchCompactedException compacted) when (compacted is not StoreResetException)
        {
            _checker.Check(new WatchResponse.Compacted(compacted.CompactRevision));
        }
        catch (RpcException failure) when (failure.StatusCode == StatusCode.ResourceExhausted && _options.Fragment)
        {
            var bytes = _checker.Watch.Undelivered(model).Sum(one => EventBytes + SizeOf(one.Kv) + SizeOf(one.PrevKv));
            if (bytes <= limits.FragmentedBytesMax)
            {
                throw _checker.Watch.Violation(WatchRule.Reliable, $"failed with only {bytes} bytes left to deliver");
            }
        }

        await CloseAsync();
        return false;
    }

    public Task RequestProgressAsync()
    {
        _checker.RequestProgress();
        return _handle.RequestProgressAsync();
    }

    public async Task ResumeAsync()
    {
        await _responses.DisposeAsync();
        var savesCursor = _options.CursorStore is not null;

        // With a saved position, the options are unchanged, because the position must override them.
        await (savesCursor && _processed is { } processed
            ? StartAsync(_checker.ResumeFrom(await LoadPositionAsync(processed)), _options)
            : StartAsync(_checker.ResumeFrom(_checker.Watch.Next), _options.RequireLeader, savesCursor));
    }

    public async Task CloseAsync()
    {
        HasEnded = true;
        await _responses.DisposeAsync();
    }

    private static long SizeOf(KeyValue? pair) => pair is null ? 0 : pair.Key.Length + pair.Value.Length;

    /// <summary>A position advances without its reader, but only over revisions that have nothing to deliver.</summary>
    private async Task<long> LoadPositionAsync(long processed)
    {
        var saved = (await _options.CursorStore!.LoadAsync(_options.CursorName, default))?.NextRevision ?? 0;
        var skips = _checker.Watch.From(processed).Undelivered(model).Any(change => change.Revision < saved);
        return saved > processed && saved <= model.State.Revision + 1 && !skips ? saved : processed;
    }

    private Task StartAsync(WatchRequest request, ClientWatchOptions options)
    {
        usedOptions.Add(options);
        _checker = new(request with { MayShare = limits.MergeWatches }, model, startsNow: true);
        (_options, _handle) = (options, client.Watch(options, CancellationToken.None));
        _responses = new(world, _handle);
        _responses.Start();

        // The watch must exist before the next write. After an expired token, the client first backs off.
        return limits.User is null ? world.SettleAsync() : world.Delay(TimeSpan.FromSeconds(1));
    }
}
