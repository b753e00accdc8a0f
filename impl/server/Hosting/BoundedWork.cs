using Vigil.Server.Auth;

namespace Vigil.Server.Hosting;

/// <summary>
/// Runs CPU-bound work on at most half of the processors, so that it can't starve heartbeats and other requests.
/// Waiting calls do not block a thread. Thread-safe.
/// </summary>
internal sealed class BoundedWork : IPasswordWork, IDisposable
{
    private readonly SemaphoreSlim _turns = new(Math.Max(1, Environment.ProcessorCount / 2));

    /// <inheritdoc/>
    public async Task<T> DoAsync<T>(Func<T> work, CancellationToken cancellationToken)
    {
        await _turns.WaitAsync(cancellationToken);
        try
        {
            return await Task.Run(work, CancellationToken.None);
        }
        finally
        {
            _turns.Release();
        }
    }

    public void Dispose() => _turns.Dispose();
}
