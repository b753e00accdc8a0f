using Vigil.Api;

namespace Vigil.Client.Concurrency;

/// <summary>
/// Provides software transactional memory (STM), which runs code that reads and writes keys in isolation from other
/// clients.
/// </summary>
/// <remarks>
/// <para>
/// The code reads from a single revision of the store. If any data that it read changes before the commit, the code
/// runs again on a newer revision. Transactions are serializable, and commit exactly once even if responses are lost.
/// </para>
/// <para>This class is thread-safe. It is based on etcd's <c>client/v3/concurrency/stm.go</c>.</para>
/// </remarks>
/// <param name="session">The session that commits each transaction exactly once.</param>
public sealed class Stm(Session session)
{
    /// <summary>Runs a transaction, and retries it until it commits.</summary>
    /// <param name="body">
    /// The code of the transaction. It can run several times, so it must have no side effects outside the transaction.
    /// If it throws an exception, the transaction ends without writing anything.
    /// </param>
    /// <param name="cancellationToken">
    /// A token that cancels the call. The transaction might still be committed, at most once.
    /// </param>
    /// <returns>A task that completes with the result, if any, of the last run of <paramref name="body"/>.</returns>
    /// <exception cref="SessionLostException">
    /// The session has ended. The transaction might or might not have been committed, but it can't be committed later.
    /// </exception>
    /// <exception cref="Grpc.Core.RpcException">The server rejected the transaction.</exception>
    public Task<T> RunAsync<T>(Func<StmTransaction, Task<T>> body, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(body);
        return session.ToEndAsync(token => RepeatAsync(body, token), cancellationToken);
    }

    /// <inheritdoc cref="RunAsync{T}"/>
    public Task RunAsync(Func<StmTransaction, Task> body, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(body);
        return RunAsync(
            async transaction =>
            {
                await body(transaction);
                return true;
            },
            cancellationToken);
    }

    private async Task<T> RepeatAsync<T>(Func<StmTransaction, Task<T>> body, CancellationToken cancellationToken)
    {
        for (var conflicts = 1; ; conflicts++)
        {
            var begin = session.Client.Time.GetTimestamp();
            var transaction = new StmTransaction(session, cancellationToken);
            try
            {
                var result = await body(transaction);
                if (transaction.ToRequest() is not { } request || (await session.CommitToEndAsync(request)).Succeeded)
                {
                    return result;
                }
            }
            catch (Grpc.Core.RpcException e) when (EtcdErrors.Compacted.Is(e))
            {
                // The revision that it ran on was compacted: it took too long.
            }

            await session.Client.PauseAfterConflictAsync(conflicts, begin, cancellationToken);
        }
    }
}
