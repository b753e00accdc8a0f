using Grpc.Core;
using Vigil.Api;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Suites;

/// <summary>A client that reads its watch stream at once. The server must never end that stream.</summary>
internal sealed class HealthyWatcher : IDisposable
{
    private static readonly TimeSpan Bound = TimeSpan.FromMinutes(1);

    private readonly ModeledCluster _cluster;
    private readonly AsyncDuplexStreamingCall<WatchRequest, WatchResponse> _call;

    /// <summary>The keys of the first watch's events.</summary>
    private readonly List<string> _keys = [];
    private int _canceled;
    private bool _isDisposed;

    public HealthyWatcher(ModeledCluster cluster, ModeledMember member)
    {
        _cluster = cluster;
        _call = new Watch.WatchClient(cluster.To(member)).Watch();
        _ = cluster.World.Test.Spawn("healthy watcher", ReadAsync);
    }

    /// <summary>Adds a watch to the stream.</summary>
    public Task CreateAsync(WatchRequest request) => _call.RequestStream.WriteAsync(request);

    /// <summary>Checks that the first watch receives all its events.</summary>
    public Task CheckEventsAsync(IReadOnlyList<string> keys) => _cluster.RequireWithinAsync(
        Bound, () => _keys.SequenceEqual(keys), Law.Served, $"a healthy watch lacks some of {keys.Count} events");

    /// <summary>Checks how many watches are canceled.</summary>
    public Task CheckCanceledAsync(int watches) => _cluster.RequireWithinAsync(
        Bound, () => _canceled == watches, Law.Served, $"not exactly {watches} watches ended");

    public void Dispose()
    {
        _isDisposed = true;
        _call.Dispose();
    }

    private async Task ReadAsync()
    {
        try
        {
            while (await _call.ResponseStream.MoveNext())
            {
                var response = _call.ResponseStream.Current;
                _canceled += response.Canceled ? 1 : 0;
                if (response.WatchId == 0)
                {
                    _keys.AddRange(response.Events.Select(static change => change.Kv.Key.ToStringUtf8()));
                }
            }
        }
        catch (RpcException failure)
        {
            _cluster.Require(_isDisposed, Law.Served, $"a healthy watch stream ended with {failure.Status}");
        }
    }
}
