using Vigil.Client;
using Vigil.Model;
using Vigil.Sim.Harness.Checks;
using Vigil.Sim.Harness.Checks.History;
using Vigil.Sim.Harness.Checks.Oracle;
using Vigil.Sim.Harness.Clusters.Clients;
using Vigil.Sim.Harness.Workloads;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Harness.Suites.Requests;

/// <summary>A watch of the client library with any options, beside all that the model expects of it.</summary>
internal sealed class LibraryWatch : IDisposable
{
    private readonly SimWorld _world;
    private readonly Api.WatchCreateRequest _wanted;
    private readonly ClientWatchOptions _options;
    private readonly CancellationTokenSource _closing = new();
    private readonly List<string> _expected = [];
    private readonly List<string> _received = [];
    private long _start;
    private int _creations;

    /// <summary>Begins a watch.</summary>
    /// <param name="world">The world of the execution.</param>
    /// <param name="draw">Draws the options that the server does not know.</param>
    /// <param name="client">The library.</param>
    /// <param name="wanted">The options that the server knows; its range is not empty.</param>
    /// <param name="store">The model.</param>
    public LibraryWatch(
        SimWorld world, WorkloadRandom draw, VigilClient client, Api.WatchCreateRequest wanted, ModeledStore store)
    {
        var begins = draw.Below("begins", 4);
        (_world, _wanted) = (world, wanted);
        _options = new ClientWatchOptions
        {
            Key = wanted.Key,
            RangeEnd = wanted.RangeEnd,
            StartRevision = Math.Max(0, wanted.StartRevision),
            PrevKv = wanted.PrevKv,
            NoPut = wanted.Filters.Contains(Api.WatchCreateRequest.Types.FilterType.Noput),
            NoDelete = wanted.Filters.Contains(Api.WatchCreateRequest.Types.FilterType.Nodelete),
            Fragment = wanted.Fragment,
            SnapshotFirst = begins == 2,
            FromLastRevision = begins == 3,
            Resync = draw.Chance("resync", 50),
            CreatedNotify = draw.Chance("created", 50),
        };
        Begin(store.State);
        Expect(store.Changes, store.State.CompactRevision);
        _ = world.Test.Spawn("library watch", () => ReadAsync(client));
    }

    /// <summary>Expects the events of changes.</summary>
    /// <param name="changes">The changes.</param>
    /// <param name="compacted">The previous pairs of changes up to this revision are gone.</param>
    public void Expect(IEnumerable<Change> changes, long compacted = 0) => _expected.AddRange(
        ModeledStream.Matching(_wanted, changes.Where(change => change.Revision >= _start)).Select(change =>
            ModeledStream.Describe(new WatchEvent(
                change.Type, change.Kv, _wanted.PrevKv && change.Revision > compacted ? change.PrevKv : null))));

    /// <summary>Compares what has arrived with what was expected.</summary>
    public void Check()
    {
        var isCompacted = _start == long.MaxValue;
        if (!_expected.SequenceEqual(_received) || (_creations != (_options.CreatedNotify ? 1 : 0) && !isCompacted))
        {
            var gap = _received.Count < _expected.Count ? "has a gap: it " : "";
            _world.Fail(
                Law.Compatible.Name,
                $"a watch of {_wanted.ToText()} with {_options} {gap}got {_creations} creations and "
                + $"[{string.Join("; ", _received)}], but the model has [{string.Join("; ", _expected)}]");
        }

        _expected.Clear();
        _received.Clear();
    }

    /// <summary>Cancels the watch.</summary>
    public void Dispose() => _closing.Cancel();

    private static string Content(long revision, IEnumerable<KeyValue?> pairs) =>
        $"the range at {revision}: {string.Join(", ", pairs)}";

    private static string Newest(long revision, long? modified) => $"the newest pair at {revision}: of {modified}";

    private void Begin(State state)
    {
        var live = state.Live(ModeledStream.RangeOf(_wanted)).ToList();
        var isCompacted = _options.StartRevision > 0 && _options.StartRevision < state.CompactRevision;
        (var first, _start) = _options switch
        {
            { FromLastRevision: true } => (
                Newest(state.Revision, _options.NoPut ? null : live.Max(static kv => (long?)kv.ModRevision)),
                state.Revision + 1),
            _ when _options.SnapshotFirst || (isCompacted && _options.Resync) =>
                (Content(state.Revision, live), state.Revision + 1),
            _ when isCompacted => ($"compacted at {state.CompactRevision}", long.MaxValue),
            _ => (null, _options.StartRevision == 0 ? state.Revision + 1 : _options.StartRevision),
        };
        _expected.AddRange(first is null ? [] : [first]);
    }

    private async Task ReadAsync(VigilClient client)
    {
        var isFirst = true;
        try
        {
            await foreach (var response in client.WatchAsync(_options, _closing.Token))
            {
                var revision = response.Header.Revision;
                _creations += response.Created ? 1 : 0;
                _received.AddRange(response switch
                {
                    { Snapshot: { } range } => [Content(revision, range.Kvs.Select(ModelMapping.FromApi))],
                    _ when isFirst && _options.FromLastRevision =>
                        [Newest(revision, response.Events.SingleOrDefault()?.Kv.ModRevision)],
                    _ => response.Events.Select(ModelMapping.FromApi).Select(ModeledStream.Describe),
                });
                isFirst = false;
            }
        }
        catch (WatchCompactedException compacted)
        {
            _received.Add($"compacted at {compacted.CompactRevision}");
        }
        catch (OperationCanceledException) when (_closing.IsCancellationRequested)
        {
            // It was closed.
        }
    }
}
