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
    public const int EventBytes = 120;

    private LibraryWatchChecker _checker = null!;
    private ClientWatchOptions _options = null!;
    private WatchHandle _handle = null!;
    private Enumeration<Api.WatchResponse> _responses = null!;
    private Action<WatchResponse> _record = null!;
    private ReaderCursor? _cursor;
    private KeptPosition? _position;

    public bool HasEnded { get; private set; }

    /// <inheritdoc cref="Step.Watch.PassesPosition"/>
    public bool PassesPosition { get; init; }

    public required SequentialHistory History { get; init; }

    public Task StartAsync(WatchRequest request, bool requiresLeader, bool savesCursor)
    {
        _cursor = savesCursor ? new(model, knowsIdleRevision: false) : null;
        return StartAsync(request, request.ToClient() with
        {
            RequireLeader = requiresLeader,
            CursorStore = _cursor?.Store,
            CursorName = savesCursor ? ReaderCursor.Name : "",
        });
    }

    public async Task<bool> ReadAsync()
    {
        _cursor?.OnRead(_checker);
        try
        {
            if (await _responses.ReadAsync(_checker.IsResponseOwed) is { } response)
            {
                Check(response.ToModel());
                var hasChanges = response.Snapshot is not null || response.Events.Count > 0;
                _position = hasChanges ? new($"{response.Position}", _checker.Watch.Next) : _position;
                return true;
            }

            _checker.Idle(mayReconnect: true);
            return false;
        }
        catch (WatchCompactedException compacted) when (compacted is not StoreResetException)
        {
            Check(new WatchResponse.Compacted(compacted.CompactRevision));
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

        // With a saved position, the options are unchanged, because the position must override them.
        await (_cursor is not null && await _cursor.FindResumedAsync(_checker) is { } resumed
            ? StartAsync(resumed, _options)
            : PassesPosition && _cursor is null && _position is not null
            ? StartAsync(_checker.ResumeFrom(_position.Next), _options with { StartPosition = _position.Parse() })
            : StartAsync(_checker.ResumeFrom(_checker.Watch.Next), _options.RequireLeader, _cursor is not null));
    }

    public async Task CloseAsync()
    {
        HasEnded = true;
        await _responses.DisposeAsync();
    }

    private static long SizeOf(KeyValue? pair) => pair is null ? 0 : pair.Key.Length + pair.Value.Length;

    private void Check(WatchResponse response)
    {
        _checker.Check(response);
        _record(response);
    }

    private Task StartAsync(WatchRequest request, ClientWatchOptions options)
    {
        usedOptions.Add(options);
        _checker = new(request with { MayShare = limits.MergeWatches }, model, startsNow: true);
        _record = History.StartWatch(_checker.Watch.Request);
        (_options, _handle) = (options, client.Watch(options, CancellationToken.None));
        _responses = new(world, _handle);
        _responses.Start();

        // The watch must exist before the next write. After an expired token, the client first backs off.
        return limits.User is null ? world.SettleAsync() : world.Delay(TimeSpan.FromSeconds(1));
    }
}
