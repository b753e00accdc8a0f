using Grpc.Core;
using Vigil.Client.Caching;
using Vigil.Model;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Properties.Sequential.Targets;

/// <summary>Reads a <see cref="RangeCache"/> whose handler is busy between reads, so compactions overtake it.</summary>
internal sealed class CacheReader(
    SimWorld world, ModelStore model, KeyRange range, Func<RangeChangeHandler, Task<RangeCache>> open) : IWatchReader
{
    private const int MaxWaitMs = 60_000;

    /// <summary>The pairs that the handler knows from the reported changes alone.</summary>
    private readonly SortedDictionary<Blob, KeyValue> _reported = [];
    private RangeCache _cache = null!;

    /// <summary>Keeps the handler busy; null while it may return.</summary>
    private TaskCompletionSource? _busy;

    public bool HasEnded { get; private set; }

    /// <summary>The size of a revision's events above which the client fails.</summary>
    public long MaxRevisionBytes { get; init; } = long.MaxValue;

    public async Task StartAsync()
    {
        _reported.Clear();
        _busy = null;
        _cache = await open(HandleAsync);
        _busy = new();
    }

    public async Task<bool> ReadAsync()
    {
        (var busy, _busy) = (_busy, null);
        busy?.SetResult();
        var waiting = _cache.WaitForAsync(model.Revision, CancellationToken.None);
        for (var ms = 1; !waiting.IsCompleted; ms *= 2)
        {
            Require(ms < MaxWaitMs, $"doesn't reach revision {model.Revision}");
            await world.Delay(TimeSpan.FromMilliseconds(ms));
        }

        if (_cache.Failure is RpcException { StatusCode: StatusCode.ResourceExhausted } && HasOversizedRevision())
        {
            await CloseAsync();
            return false;
        }

        var (view, expected) = (await waiting, model.PairsAt(range, model.Revision));
        Require(expected.SequenceEqual(view.Kvs.Select(ToModel)), $"has other pairs at revision {view.Revision}");
        Require(expected.SequenceEqual(_reported.Values), $"hasn't reported all changes up to {view.Revision}");
        _busy = new();
        return false;
    }

    /// <remarks>The caller may have closed the store, so the cache is replaced.</remarks>
    public async Task ResumeAsync()
    {
        await _cache.DisposeAsync();
        await StartAsync();
    }

    public async Task CloseAsync()
    {
        HasEnded = true;
        await _cache.DisposeAsync();
    }

    private static KeyValue ToModel(Api.KeyValue pair) => new(
        Blob.Wrap(pair.Key.ToByteArray()),
        Blob.Wrap(pair.Value.ToByteArray()),
        pair.CreateRevision,
        pair.ModRevision,
        pair.Version,
        pair.Lease);

    private bool HasOversizedRevision() => Enumerable.Range(1, (int)model.Revision).Any(revision => model
        .ChangesAt(revision).Where(change => range.Contains(change.Kv.Key))
        .Sum(static one => ClientReader.EventBytes + one.Kv.Key.Length + one.Kv.Value.Length) > MaxRevisionBytes);

    private async Task HandleAsync(RangeView view, IReadOnlyList<Api.Event> changes, CancellationToken token)
    {
        if (_busy is { } busy)
        {
            await using var canceled = token.Register(() => busy.TrySetResult());
            await busy.Task;
        }

        foreach (var change in changes)
        {
            var (pair, isPut) = (ToModel(change.Kv), change.Type == Api.Event.Types.EventType.Put);
            _reported.Remove(pair.Key, out var known);
            Require(known == (change.PrevKv is null ? null : ToModel(change.PrevKv)), "reports a wrong previous pair");
            Require(isPut ? known != pair : known is not null, $"reports a change of {pair.Key} that isn't one");
            if (isPut)
            {
                _reported.Add(pair.Key, pair);
            }
        }

        Require(_reported.Count == view.Count, $"reports a view with {view.Count} of {_reported.Count} keys");
    }

    private void Require(bool condition, string problem)
    {
        if (!condition)
        {
            throw new BrokenException($"The cache of {range} {problem}.");
        }
    }
}
