using Vigil.Core;
using Vigil.Embedded;
using Vigil.Properties.Store;
using Vigil.Sim.Testing;

namespace Vigil.Properties.Sequential.Targets;

/// <summary>Reads a watch of a <see cref="VigilStore"/>. Its enumeration begins only with the first read.</summary>
internal sealed class EmbeddedReader : IWatchReader
{
    private readonly SimWorld _world;
    private readonly EmbeddedTarget _target;
    private readonly List<object> _usedOptions;
    private ExpectedWatch _expected;
    private Enumeration<object> _responses;
    private bool _needsSnapshot;

    public EmbeddedReader(SimWorld world, EmbeddedTarget target, ExpectedWatch expected, List<object> usedOptions)
    {
        (_world, _target, _expected, _usedOptions) = (world, target, expected, usedOptions);
        _needsSnapshot = expected.Settings.SnapshotFirst;
        _responses = Open();
    }

    public bool HasEnded { get; private set; }

    public async Task<bool> ReadAsync()
    {
        try
        {
            var response = await _responses.ReadAsync(isDue: false);
            Check(response);
            return response is not null;
        }
        catch (WatchCompactedException compacted) when (!_expected.Settings.Resync)
        {
            _expected.OnCompacted(compacted.CompactRevision);
            await CloseAsync();
            return false;
        }
    }

    public async Task ResumeAsync()
    {
        await _responses.DisposeAsync();
        _expected = _needsSnapshot ? _expected : _expected.From(_expected.Next);
        _responses = Open();
    }

    public async Task CloseAsync()
    {
        HasEnded = true;
        await _responses.DisposeAsync();
    }

    private Enumeration<object> Open()
    {
        var (range, settings) = (CoreModelBridge.ToRange(_expected.Range), _expected.Settings);
        var options = StoreWatchOptions.For(range) with
        {
            StartRevision = _expected.StartRevision,
            SnapshotFirst = settings.SnapshotFirst,
            Resync = settings.Resync,
            PrevKv = settings.PrevKv,
            NoPut = settings.NoPut,
            NoDelete = settings.NoDelete,
        };
        _usedOptions.Add(options);
        var readsSingleEvents = settings.Borrows && options == StoreWatchOptions.For(range);
        return new(_world, readsSingleEvents ? _target.Api.WatchAsync(range) : _target.Api.WatchAsync(options));
    }

    private void Check(object? response)
    {
        if (response is StoreWatchResponse { Snapshot: { } snapshot })
        {
            _expected.OnSnapshot(snapshot.Revision, snapshot.Kvs.Select(CoreCalls.ToModel), isFirst: _needsSnapshot);
            _needsSnapshot = false;
            return;
        }

        _expected.Require(!_needsSnapshot, "did not start with a snapshot");
        switch (response)
        {
            case StoreWatchResponse batch:
                _expected.OnEvents(batch.Events.Select(CoreCalls.ToModel), batch.Revision, _expected.Settings.PrevKv);
                _expected.Require(batch.Revision + 1 == _expected.Next, "reported a wrong revision to resume after");
                break;
            case Event change:
                _expected.OnEvent(CoreCalls.ToModel(change), hasPrevious: false);
                break;
            default:
                _expected.OnIdle(staysConnected: true);
                break;
        }
    }
}
