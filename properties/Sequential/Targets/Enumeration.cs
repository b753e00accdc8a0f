using Vigil.Sim.Testing;

namespace Vigil.Properties.Sequential.Targets;

/// <summary>Enumerates a watch in virtual time. It requests a response only when the test wants to read.</summary>
internal sealed class Enumeration<T> : IAsyncDisposable
    where T : class
{
    private readonly SimWorld _world;
    private readonly CancellationTokenSource _cancellation = new();
    private readonly IAsyncEnumerator<T> _responses;
    private Task<bool>? _pending;

    public Enumeration(SimWorld world, IAsyncEnumerable<T> watch) =>
        (_world, _responses) = (world, watch.GetAsyncEnumerator(_cancellation.Token));

    /// <summary>Requests the first response, which starts the watch.</summary>
    public void Start() => _pending = _responses.MoveNextAsync().AsTask();

    /// <summary>Returns the next response; null if there is none.</summary>
    /// <param name="isDue">Whether a response must arrive, so that the wait must outlast any backoff.</param>
    public async Task<T?> ReadAsync(bool isDue)
    {
        var next = _pending ??= _responses.MoveNextAsync().AsTask();
        for (var ms = 10; !next.IsCompleted && ms <= (isDue ? 20_000 : 10); ms *= 2)
        {
            await _world.Delay(TimeSpan.FromMilliseconds(ms));
        }

        if (!next.IsCompleted)
        {
            return null;
        }

        _pending = null;
        return await next ? _responses.Current : throw new InvalidOperationException("A watch ended without an error.");
    }

    /// <summary>Cancels the watch, and discards the response or the error that the test has not read.</summary>
    public async ValueTask DisposeAsync()
    {
        _cancellation.Cancel();
        await (_pending ?? Task.CompletedTask).ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await _responses.DisposeAsync();
    }
}
