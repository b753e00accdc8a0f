using Vigil.Client;
using Vigil.Model;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>A watch of the client library. Nothing else happens until it has delivered what it owes.</summary>
internal sealed class LibraryWatch : IDisposable
{
    private readonly CancellationTokenSource _closing = new();
    private readonly LibraryWatchChecker _checker;

    /// <summary>An event can arrive before the model has its write, so the checks come later.</summary>
    private readonly Queue<WatchResponse> _received = [];
    private bool _hasEnded;

    /// <summary>Begins a watch of a range that is not empty.</summary>
    public LibraryWatch(SimWorld world, VigilClient client, WatchRequest request, ModelStore model)
    {
        _checker = new LibraryWatchChecker(request, model, startsNow: true);
        _ = world.Test.Spawn("library watch", () => ReadAsync(client, request.ToClient()));
    }

    /// <summary>Checks what has arrived, and that nothing is missing.</summary>
    /// <exception cref="WatchViolationException">The model disagrees.</exception>
    public void Check()
    {
        while (_received.TryDequeue(out var response))
        {
            _checker.Check(response.From(EventSource.History));
        }

        if (!_hasEnded)
        {
            _checker.Idle(mayReconnect: false);
        }
    }

    /// <summary>Cancels the watch.</summary>
    public void Dispose() => _closing.Cancel();

    private async Task ReadAsync(VigilClient client, ClientWatchOptions options)
    {
        try
        {
            await foreach (var response in client.WatchAsync(options, _closing.Token))
            {
                _received.Enqueue(response.ToModel());
            }
        }
        catch (WatchCompactedException compacted)
        {
            _received.Enqueue(new WatchResponse.Compacted(compacted.CompactRevision));
            _hasEnded = true;
        }
        catch (OperationCanceledException) when (_closing.IsCancellationRequested)
        {
            // It was closed.
        }
    }
}
