using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Client.Concurrency;

namespace Vigil.Cli.Mirror;

/// <summary>
/// Writes the changes of a mirror to the destination. Changes of one revision are written in one transaction, unless
/// they are too many.
/// </summary>
/// <remarks>
/// A session ensures that each transaction is applied only once. Without it, a repeated request could arrive after
/// later changes and undo them.
/// </remarks>
/// <param name="source">The cluster that has the leases of the keys.</param>
/// <param name="destination">The cluster to write to.</param>
/// <param name="maxOps">The maximum number of operations in a transaction at the destination.</param>
internal sealed class MirrorTarget(MirrorSide source, MirrorSide destination, int maxOps) : IAsyncDisposable
{
    /// <summary>The operations that a session adds to a transaction: a compare and a record.</summary>
    public const int OpsOfSession = 2;

    /// <summary>The maximum size of a transaction, below etcd's limit of 1.5 MiB for a request.</summary>
    private const int MaxBytes = 1024 * 1024;

    /// <summary>The TTL of the mark that identifies the destination.</summary>
    private static readonly TimeSpan MarkTime = TimeSpan.FromMinutes(1);

    /// <summary>The session's TTL limits how long it outlives this process and how long its end may take.</summary>
    private static readonly SessionOptions SessionOptions = new() { TimeToLive = TimeSpan.FromSeconds(10) };

    private readonly HashSet<ByteString> _keys = [];
    private Session? _session;
    private TxnRequest _pending = new();
    private long _bytes;
    private long _written;

    /// <summary>The number of written changes. Thread-safe.</summary>
    public long Written => Interlocked.Read(ref _written);

    /// <summary>The copies of the leases of the written keys.</summary>
    public MirrorLeases Leases { get; } = new(source, destination);

    /// <summary>Marks the destination cluster with a lease without keys, which expires on its own.</summary>
    public Task<LeaseGrantResponse> MarkAsync(CancellationToken cancellationToken) =>
        destination.CallAsync(client => client.GrantLeaseAsync(MarkTime, cancellationToken), cancellationToken);

    /// <summary>Adds a put to the transaction. The lease is the key's lease at the source; 0 for none.</summary>
    public Task PutAsync(ByteString key, ByteString value, long lease, CancellationToken cancellationToken) => AddAsync(
        key,
        new RequestOp { RequestPut = new PutRequest { Key = key, Value = value, Lease = lease } },
        key.Length + value.Length,
        cancellationToken);

    /// <summary>Adds a delete to the transaction.</summary>
    public Task DeleteAsync(ByteString key, CancellationToken cancellationToken) => AddAsync(
        key,
        new RequestOp { RequestDeleteRange = new DeleteRangeRequest { Key = key } },
        key.Length,
        cancellationToken);

    /// <summary>Writes all added changes.</summary>
    /// <exception cref="RpcException">The destination refused the transaction.</exception>
    /// <exception cref="CliException">The user lacks the permission to write the session's records.</exception>
    public async Task FlushAsync(CancellationToken cancellationToken)
    {
        if (_pending.Success.Count == 0)
        {
            return;
        }

        await CommitAsync(_pending, cancellationToken);
        Interlocked.Add(ref _written, _pending.Success.Count);
        (_pending, _bytes) = (new TxnRequest(), 0);
        _keys.Clear();
    }

    /// <summary>Ends the session; requests that are still on their way are refused afterwards.</summary>
    public ValueTask DisposeAsync() => _session?.DisposeAsync() ?? default;

    private static IEnumerable<PutRequest> FindLeasedPuts(TxnRequest request) =>
        request.Success.Select(static op => op.RequestPut).Where(static put => put is { Lease: not 0 });

    private async Task CommitAsync(TxnRequest changes, CancellationToken cancellationToken)
    {
        while (true)
        {
            var session = await OpenAsync(cancellationToken);
            var request = changes.Clone();
            foreach (var put in FindLeasedPuts(request))
            {
                // If the lease has ended, a later change deletes or replaces the key. The mirror may stop before that.
                var hasCopy = await Leases.TryCopyAsync(put.Lease, hasOlderKeys: false, cancellationToken);
                put.Lease = hasCopy ? put.Lease : session.LeaseId;
            }

            try
            {
                await destination.Retry.AwaitAsync(
                    session.CommitAsync(request, cancellationToken),
                    () => destination.Client.GetLeaseAsync(session.LeaseId, withKeys: false, cancellationToken),
                    cancellationToken);
                return;
            }
            catch (SessionLostException)
            {
                // The transaction may have been applied, but no repeated request will be any more. Since nothing was
                // written after it, applying it again has the same result.
                await EndSessionAsync();
            }
            catch (RpcException e) when (EtcdErrors.LeaseNotFound.Is(e))
            {
                var ids = FindLeasedPuts(changes).Select(static put => put.Lease).Distinct();
                await Leases.CheckAsync([.. ids], cancellationToken);
            }
            catch (RpcException e) when (e.StatusCode == StatusCode.PermissionDenied)
            {
                throw new CliException(
                    $"{Failures.Describe(e)}: the user at the destination must be allowed to read and write the"
                    + $" mirrored keys, and the keys under {SessionOptions.JournalPrefix}, which record the progress");
            }
        }
    }

    /// <summary>Returns the session; opens a new one if it has expired while no server could be reached.</summary>
    private async Task<Session> OpenAsync(CancellationToken cancellationToken)
    {
        if (_session is { IsLost: true })
        {
            await EndSessionAsync();
        }

        return _session ??= await destination.CallAsync(
            client => Session.OpenAsync(client, SessionOptions, cancellationToken), cancellationToken);
    }

    private async Task EndSessionAsync()
    {
        await DisposeAsync();
        _session = null;
    }

    private async Task AddAsync(ByteString key, RequestOp op, int bytes, CancellationToken cancellationToken)
    {
        // A transaction can't change a key twice, but a revision with nested transactions can.
        if (_pending.Success.Count + OpsOfSession >= maxOps || _bytes + bytes > MaxBytes || _keys.Contains(key))
        {
            await FlushAsync(cancellationToken);
        }

        _keys.Add(key);
        _pending.Success.Add(op);
        _bytes += bytes;
    }
}
