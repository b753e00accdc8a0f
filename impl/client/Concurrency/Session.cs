using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Seams;

namespace Vigil.Client.Concurrency;

/// <summary>
/// Represents a lease that is kept alive for as long as the process can reach a server. Locks and the other recipes
/// attach their keys to this lease.
/// </summary>
/// <remarks>
/// <para>This class is thread-safe. It is based on etcd's <c>client/v3/concurrency/session.go</c>.</para>
/// <para>
/// The session ends when it is disposed, when the server reports that the lease is gone, or when the server rejects a
/// renewal. It also ends when the lease's time to live (TTL) has passed since the last successful renewal was sent.
/// </para>
/// <para>
/// The TTL is measured with this machine's clock, so an open session doesn't prove that no other session holds the same
/// lock. To ensure that only the holder of a lock writes, add <see cref="LockHandle.IsOwner"/> to the transaction, or
/// check the fencing token (<see cref="LockHandle.Fence"/>).
/// </para>
/// <para>
/// Finally, the session ends when it detects that the store was reset (see <see cref="StoreResetException"/>). A
/// restored backup can contain the session's lease without the locks that the session acquired after the backup.
/// </para>
/// </remarks>
public sealed class Session : IAsyncDisposable
{
    private readonly LeaseHandle _lease;
    private readonly CancellationTokenSource _closed = new();
    private readonly Journal _journal;
    private long _numbers;

    private Session(VigilClient client, SessionOptions options, LeaseGrantResponse grant, long since)
    {
        Client = client;
        LeaseId = grant.ID;
        _journal = new Journal(this, options.JournalPrefix);
        _lease = new LeaseHandle(client.LeaseIssuer, grant.ID, grant.TTL, since);
    }

    /// <summary>Gets the client that the session uses. Disposing the session does not dispose the client.</summary>
    public VigilClient Client { get; }

    /// <summary>Gets the ID of the lease. Keys attached to the lease are deleted when the session ends.</summary>
    public long LeaseId { get; }

    /// <summary>Gets a token that is canceled when the session ends for any reason.</summary>
    /// <remarks>Pass the token to work that depends on the session's locks or leadership.</remarks>
    public CancellationToken Lost => _lease.Lost;

    /// <summary>Gets a value that indicates whether the session has ended.</summary>
    /// <remarks>
    /// When a suspended process resumes, this property is accurate immediately, whereas <see cref="Lost"/> is canceled
    /// a moment later.
    /// </remarks>
    public bool IsLost => _lease.IsLost;

    /// <summary>Gets the reason why the session has ended.</summary>
    /// <value><see langword="null"/> while the session is open, and if you disposed it before any loss.</value>
    public LeaseLostException? LossCause => _lease.LossCause;

    /// <summary>Opens a session with the default time to live of one minute.</summary>
    /// <inheritdoc cref="OpenAsync(VigilClient, SessionOptions, CancellationToken)"/>
    public static Task<Session> OpenAsync(VigilClient client, CancellationToken cancellationToken) =>
        OpenAsync(client, new SessionOptions(), cancellationToken);

    /// <summary>Opens a session with the specified options.</summary>
    /// <param name="client">The client that the session uses for its whole lifetime.</param>
    /// <param name="options">The time to live, and the key prefix for the session's commit records.</param>
    /// <param name="cancellationToken">A token that cancels the call.</param>
    /// <returns>The new session. Dispose it to end the session.</returns>
    /// <exception cref="ArgumentOutOfRangeException">The time to live is not positive.</exception>
    /// <exception cref="RpcException">No server granted the lease. You can retry the call.</exception>
    public static Task<Session> OpenAsync(
        VigilClient client, SessionOptions options, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentNullException.ThrowIfNull(options);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(
            options.TimeToLive, TimeSpan.Zero, nameof(options.TimeToLive));
        StrictUtf8.Checked(options.JournalPrefix);
        using (CallerContext.Leave())
        {
            return StartAsync(client, options, cancellationToken);
        }
    }

    /// <summary>Commits a transaction exactly once, even if responses are lost.</summary>
    /// <remarks>
    /// The session resends the transaction until the outcome is known. The server applies only the first request that
    /// arrives. The retries continue after <see cref="Lost"/> is canceled, because the lease can last longer on the
    /// server than the local clock suggests.
    /// </remarks>
    /// <param name="request">
    /// The transaction. The session uses part of the server's limit on operations for its commit record. With the
    /// default limit of 128, the transaction can have 127 comparisons, 126 success operations and 126 failure
    /// operations.
    /// </param>
    /// <param name="cancellationToken">
    /// A token that cancels the wait. The transaction might still be committed, at most once.
    /// </param>
    /// <exception cref="SessionLostException">
    /// The lease has expired or was revoked. The transaction might or might not have been committed, but it can't be
    /// committed later.
    /// </exception>
    /// <exception cref="RpcException">The server rejected the transaction.</exception>
    public Task<CommitResult> CommitAsync(TxnRequest request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        return ToEndAsync(_ => CommitToEndAsync(request), cancellationToken);
    }

    /// <summary>
    /// Ends the session and revokes its lease, so that other sessions can acquire its locks immediately.
    /// </summary>
    /// <remarks>
    /// If no server responds within <see cref="VigilClientOptions.RequestTimeout"/>, the operation completes. The
    /// revocation and pending commits continue until the lease expires or you dispose the client.
    /// </remarks>
    public ValueTask DisposeAsync()
    {
        using (CallerContext.Leave())
        {
            return new ValueTask(WaitForReleaseAsync(EndAsync()));
        }
    }

    /// <summary>Canceled once a disposed session's lease has ended: no commit can take effect later.</summary>
    internal CancellationToken Closed => _closed.Token;

    /// <summary>
    /// Like the public method, but completes only when the outcome is known or the session is disposed.
    /// </summary>
    internal Task<CommitResult> CommitToEndAsync(TxnRequest request, bool usesReserve = false) =>
        _journal.CommitAsync(request, usesReserve ? Client.WithReserve : Client.RetryForever);

    /// <inheritdoc cref="Abandonable.WaitAtMostAsync"/>
    internal Task WaitForReleaseAsync(Task release) =>
        Abandonable.WaitAtMostAsync(release, Client.RequestTimeout, Client.Time);

    /// <summary>Creates a name that is unique across all sessions.</summary>
    internal string NewName() => $"{LeaseId:x}-{Interlocked.Increment(ref _numbers):x}";

    /// <summary>Runs an operation until the caller cancels it or the session ends.</summary>
    /// <exception cref="OperationCanceledException">The caller canceled the operation.</exception>
    /// <exception cref="SessionLostException">The session has ended.</exception>
    internal Task<T> WhileOpenAsync<T>(Func<CancellationToken, Task<T>> work, CancellationToken cancellationToken)
    {
        using (CallerContext.Leave())
        {
            return WorkAsync(work, Lost, cancellationToken);
        }
    }

    /// <summary>
    /// Runs an operation whose outcome matters, until the caller cancels it or the session is disposed, even if the
    /// lease seems to have expired by the local clock.
    /// </summary>
    /// <inheritdoc cref="WhileOpenAsync"/>
    internal Task<T> ToEndAsync<T>(Func<CancellationToken, Task<T>> work, CancellationToken cancellationToken)
    {
        using (CallerContext.Leave())
        {
            return WorkAsync(work, Closed, cancellationToken);
        }
    }

    /// <summary>Ends the session because the store may no longer have its keys, even if the lease exists.</summary>
    /// <param name="cause">The reset, which later calls report; null if the cause is unknown.</param>
    internal void Lose(StoreResetException? cause) =>
        _lease.Lose(LeaseLostException.For(LeaseId, "belongs to a store that lost keys of the session", cause));

    internal SessionLostException LostBy(Exception? cause) => new(
        $"The session with lease {LeaseId:x} has ended, and other clients may now hold its locks. Open a new session,"
        + " and acquire the locks again.",
        LossCause?.InnerException as StoreResetException ?? LossCause ?? cause);

    /// <summary>Creates the exception for a key of this session that no longer exists.</summary>
    internal SessionLostException LostKey(ByteString key) => IsLost
        ? LostBy(cause: null)
        : new SessionLostException(
            $"The key {key.ToStringUtf8()} was deleted, or the lease {LeaseId:x} has ended. Other clients may now hold"
            + " what the key stood for. Open a new session, and acquire it again.",
            cause: null);

    private async Task<T> WorkAsync<T>(
        Func<CancellationToken, Task<T>> work, CancellationToken over, CancellationToken cancellationToken)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(over, cancellationToken);
        try
        {
            either.Token.ThrowIfCancellationRequested();
            return await Abandonable.WaitAsync(work(either.Token), either.Token);
        }
        catch (Exception e) when (either.IsCancellationRequested || IsLeaseGone(e))
        {
            Requests.ThrowIfCanceled(e, cancellationToken);
            if (!either.IsCancellationRequested && await IsAliveAsync(either.Token))
            {
                // The lease that is gone is another one, to which the operation wanted to attach a key.
                throw;
            }

            throw e as SessionLostException ?? LostBy(e);
        }
    }

    private async Task<bool> IsAliveAsync(CancellationToken cancellationToken)
    {
        try
        {
            return (await Client.GetLeaseAsync(LeaseId, withKeys: false, cancellationToken)).TTL > 0;
        }
        catch (Exception e) when (IsOver(e))
        {
            return false;
        }
    }

    /// <summary>Whether the operation was canceled or rejected, or its client was disposed first.</summary>
    private static bool IsOver(Exception failure) =>
        failure is OperationCanceledException or RpcException or ObjectDisposedException;

    private static bool IsLeaseGone(Exception failure) =>
        failure is RpcException refusal && EtcdErrors.LeaseNotFound.Is(refusal);

    private static async Task<Session> StartAsync(
        VigilClient client, SessionOptions options, CancellationToken cancellationToken)
    {
        // Taken before the request: the lease starts later, and so also expires later.
        var since = client.Time.GetTimestamp();
        var grant = await client.GrantSessionAsync(options.TimeToLive, cancellationToken);
        return new Session(client, options, grant, since);
    }

    private async Task EndAsync()
    {
        try
        {
            await _lease.RevokeAsync();
        }
        finally
        {
            _closed.Cancel();
        }
    }
}
