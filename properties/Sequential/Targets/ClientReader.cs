using Grpc.Core;
using Vigil.Api;
using Vigil.Client;
using Vigil.Sim.Harness.Clusters.Clients;
using Vigil.Sim.Testing;

namespace Vigil.Properties.Sequential.Targets;

/// <summary>Reads a watch of a <see cref="VigilClient"/>.</summary>
internal sealed class ClientReader(
    SimWorld world, VigilClient client, VigilClientOptions limits, ExpectedWatch expected, List<object> usedOptions)
    : IWatchReader
{
    /// <summary>An upper bound for the encoded size of an event and a header, without keys and values.</summary>
    private const int EventBytes = 120;

    private ClientWatchOptions _options = null!;
    private WatchHandle _handle = null!;
    private Enumeration<WatchResponse> _responses = null!;
    private bool _isFirstReadDue;
    private bool _isCreationDue;
    private bool _isProgressDue;
    private bool _hasRequestedProgress;

    /// <summary>The revision after the last completely processed response. The cursor must resume there.</summary>
    private long? _processed;

    public bool HasEnded { get; private set; }

    public Task StartAsync() => StartAsync(new ClientWatchOptions
    {
        Key = ModelMapping.ToApi(expected.Range.Key),
        RangeEnd = ModelMapping.ToApi(expected.Range.RangeEnd),
        StartRevision = expected.StartRevision,
        FromLastRevision = expected.Settings.FromLastRevision,
        SnapshotFirst = expected.Settings.SnapshotFirst,
        Resync = expected.Settings.Resync,
        CursorStore = expected.Settings.SavesCursor ? new MemoryCursorStore() : null,
        CursorName = expected.Settings.SavesCursor ? "reader" : "",
        PrevKv = expected.Settings.PrevKv,
        NoPut = expected.Settings.NoPut,
        NoDelete = expected.Settings.NoDelete,
        ProgressNotify = expected.Settings.ProgressNotify,
        CreatedNotify = expected.Settings.CreatedNotify,
        Fragment = expected.Settings.Fragment,
        RequireLeader = expected.Settings.RequireLeader,
    });

    public async Task<bool> ReadAsync()
    {
        var isDue = _isFirstReadDue || _isCreationDue || _isProgressDue;
        _processed = _isFirstReadDue || _isCreationDue ? _processed : expected.Next;
        try
        {
            if (await _responses.ReadAsync(isDue || expected.IsBehind) is { } response)
            {
                Check(response);
                return true;
            }

            expected.OnIdle(staysConnected: false);
            expected.Require(!isDue, "never delivered its first response or the requested progress notification");
            return false;
        }
        catch (WatchCompactedException compacted) when (!_options.Resync && compacted is not StoreResetException)
        {
            expected.OnCompacted(compacted.CompactRevision);
        }
        catch (RpcException failure) when (failure.StatusCode == StatusCode.ResourceExhausted && _options.Fragment)
        {
            var bytes = expected.Undelivered.Sum(change => EventBytes + SizeOf(change.Kv) + SizeOf(change.PrevKv));
            expected.Require(bytes > limits.FragmentedBytesMax, $"failed with only {bytes} bytes left to deliver");
        }

        await CloseAsync();
        return false;
    }

    public Task RequestProgressAsync()
    {
        _hasRequestedProgress = true;
        _isProgressDue |= !expected.StartsInFuture;
        return _handle.RequestProgressAsync();
    }

    public async Task ResumeAsync()
    {
        await _responses.DisposeAsync();
        if (_options.CursorStore is not null && _processed is { } saved)
        {
            // The options are unchanged, because the saved position must override them.
            expected = expected.From(saved);
            await StartAsync(_options);
        }
        else
        {
            expected = expected.From(expected.Next);
            await StartAsync();
        }
    }

    public async Task CloseAsync()
    {
        HasEnded = true;
        await _responses.DisposeAsync();
    }

    private static long SizeOf(Model.KeyValue? pair) => pair is null ? 0 : pair.Key.Length + pair.Value.Length;

    private Task StartAsync(ClientWatchOptions options)
    {
        usedOptions.Add(options);
        _isFirstReadDue = expected.Settings.SnapshotFirst || expected.Settings.FromLastRevision;
        (_isCreationDue, _isProgressDue, _hasRequestedProgress) = (options.CreatedNotify, false, false);

        // A shared watch may have passed the compacted revisions before the compaction.
        expected.StartsCompacted &= !limits.MergeWatches;
        (_options, _handle) = (options, client.Watch(options, CancellationToken.None));
        _responses = new Enumeration<WatchResponse>(world, _handle);
        _responses.Start();

        // The watch must exist before the next write. After an expired token, the client first backs off.
        return limits.User is null ? world.SettleAsync() : world.Delay(TimeSpan.FromSeconds(1));
    }

    private void Check(WatchResponse response)
    {
        var revision = response.Header.Revision;
        if (response.Snapshot is { } snapshot)
        {
            expected.OnSnapshot(revision, snapshot.Kvs.Select(ModelMapping.FromApi), _isFirstReadDue);
        }
        else if (_isFirstReadDue)
        {
            expected.Require(_options.FromLastRevision, "did not start with a snapshot");
            expected.OnNewest(revision, response.Events.Select(change => ModelMapping.FromApi(change.Kv)));
        }
        else if (response.Created || _isCreationDue)
        {
            expected.Require(response.Created && _isCreationDue, "did not report its creation first and only once");
            _isCreationDue = false;
        }
        else if (response.IsProgressNotify)
        {
            expected.Require(_options.ProgressNotify || _hasRequestedProgress, "got progress that it did not request");
            expected.OnProgress(revision);
            _isProgressDue = false;
        }
        else
        {
            expected.OnEvents(response.Events.Select(ModelMapping.FromApi), revision, _options.PrevKv);
        }

        _isFirstReadDue = false;
    }
}
