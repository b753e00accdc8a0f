using Grpc.Core;
using Vigil.Seams;

namespace Vigil.Cli.Mirror;

/// <summary>Retries calls to a cluster as long as it can't be reached.</summary>
/// <param name="terminal">The output for messages when the cluster becomes unreachable and reachable again.</param>
/// <param name="cluster">The cluster's name in these messages.</param>
internal sealed class RetryUntilReachable(Terminal terminal, string cluster)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>The time after which it is checked whether the cluster answers.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    /// <summary>Repeats a call until it is answered.</summary>
    /// <param name="call">The call, which must be safe to repeat.</param>
    /// <param name="cancellationToken">Stops retrying.</param>
    /// <exception cref="RpcException">The cluster refused the call.</exception>
    public async Task<T> CallAsync<T>(Func<Task<T>> call, CancellationToken cancellationToken)
    {
        for (var isReported = false; ; isReported = true)
        {
            try
            {
                var answer = await call();
                if (isReported)
                {
                    await terminal.Error.WriteLineAsync($"The {cluster} is responding again");
                }

                return answer;
            }
            catch (RpcException e) when (e.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded)
            {
                if (!isReported)
                {
                    await terminal.Error.WriteLineAsync(
                        $"The {cluster} does not respond; retrying until it does: {Failures.Describe(e)}");
                }
            }

            await LongTimers.DelayAsync(Pause, TimeProvider.System, cancellationToken);
        }
    }

    /// <summary>
    /// Awaits work that retries on its own, and reports if it is slow because the cluster does not answer.
    /// </summary>
    /// <param name="work">The work, which also ends when the token is cancelled.</param>
    /// <param name="ask">Any call that shows whether the cluster answers.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public async Task<T> AwaitAsync<T, TAnswer>(
        Task<T> work, Func<Task<TAnswer>> ask, CancellationToken cancellationToken)
    {
        while (await IsLateAsync(work))
        {
            await CallAsync(ask, cancellationToken);
        }

        return await work;
    }

    private static async Task<bool> IsLateAsync(Task work)
    {
        using var timeout = LongTimers.CancelAfter(Timeout, TimeProvider.System);
        await work.WaitAsync(timeout.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return !work.IsCompleted;
    }
}
