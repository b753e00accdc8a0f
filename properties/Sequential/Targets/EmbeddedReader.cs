using Vigil.Embedded;
using Vigil.Model;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Properties.Sequential.Targets;

/// <summary>Reads a watch of a <see cref="VigilStore"/>. Its enumeration begins only with the first read.</summary>
internal sealed class EmbeddedReader(
    SimWorld world, EmbeddedTarget target, ModelStore model, bool borrows, List<object> usedOptions) : IWatchReader
{
    private LibraryWatchChecker _checker = null!;
    private StoreWatchOptions _options = null!;
    private Enumeration<object> _responses = null!;
    private Action<WatchResponse> _record = null!;
    private ReaderCursor? _cursor;
    private KeptPosition? _position;

    public bool HasEnded { get; private set; }

    /// <inheritdoc cref="Step.Watch.PassesPosition"/>
    public bool PassesPosition { get; init; }

    public void Start(WatchRequest request, bool savesCursor)
    {
        _cursor = savesCursor ? new(model, knowsIdleRevision: true) : null;
        var name = savesCursor ? ReaderCursor.Name : "";
        Start(request, request.ToEmbedded() with { CursorStore = _cursor?.Store, CursorName = name });
    }

    public async Task<bool> ReadAsync()
    {
        _cursor?.OnRead(_checker);
        try
        {
            switch (await _responses.ReadAsync(isDue: false))
            {
                case StoreWatchResponse response:
                    Check(response.ToModel());
                    _position = new($"{response.Position}", _checker.Watch.Next);
                    return response.Revision + 1 == _checker.Watch.Next
                        ? true
                        : throw _checker.Watch.Violation(WatchRule.Reliable, $"would resume after {response.Revision}");
                case Core.Event change:
                    _checker.Check(change.ToModel());
                    return true;
                default:
                    _checker.Idle(mayReconnect: false);
                    return false;
            }
        }
        catch (WatchCompactedException compacted)
        {
            Check(new WatchResponse.Compacted(compacted.CompactRevision));
            await CloseAsync();
            return false;
        }
    }

    public async Task ResumeAsync()
    {
        await _responses.DisposeAsync();
        if (_cursor is not null && await _cursor.FindResumedAsync(_checker) is { } resumed)
        {
            Start(resumed, _options);
            return;
        }

        if (PassesPosition && _cursor is null && _position is not null)
        {
            Start(_checker.ResumeFrom(_position.Next), _options with { StartPosition = _position.Parse() });
            return;
        }

        var request = _checker.IsFirstReadOwed ? _checker.Watch.Request : _checker.ResumeFrom(_checker.Watch.Next);
        Start(request, savesCursor: _cursor is not null);
    }

    public async Task CloseAsync()
    {
        HasEnded = true;
        await _responses.DisposeAsync();
    }

    private void Check(WatchResponse response)
    {
        _checker.Check(response);
        _record(response);
    }

    private void Start(WatchRequest request, StoreWatchOptions options)
    {
        usedOptions.Add(_options = options);
        _checker = new(request with { FromLastRevision = false, CreatedNotify = false }, model, startsNow: true);
        var readsSingleEvents = borrows && options == StoreWatchOptions.For(options.Range);

        // A history has whole revisions, so it can't show single events.
        _record = readsSingleEvents ? static _ => { } : target.History.StartWatch(_checker.Watch.Request);
        _responses = new(
            world, readsSingleEvents ? target.Api.WatchAsync(options.Range) : target.Api.WatchAsync(options));
    }
}
