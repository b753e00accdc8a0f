using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;

namespace Vigil.Client.Concurrency;

/// <summary>
/// A session's records in the store, which make each of its transactions commit exactly once. Thread-safe.
/// </summary>
/// <remarks>
/// <para>
/// Each commit uses a page: a key that is attached to the session's lease. The transaction runs only if the page
/// still has its expected version, and writes the page. So a duplicate finds another version, and a request that
/// arrives after the session's end is rejected because the lease is gone, however late it is.
/// </para>
/// <para>
/// A page is reused once the outcome of its commit is known, so there are only as many pages as there were concurrent
/// commits.
/// </para>
/// </remarks>
internal sealed class Journal(Session session, string prefix)
{
    private static readonly ByteString Yes = ByteString.CopyFromUtf8("1");
    private static readonly ByteString No = ByteString.CopyFromUtf8("0");
    private static readonly ByteString Withdrawn = ByteString.CopyFromUtf8("-");

    /// <summary>Guards <see cref="_free"/>.</summary>
    private readonly object _gate = new();
    private readonly Stack<Page> _free = new();

    /// <summary>Completes when the outcome of the transaction is known, or the session is disposed.</summary>
    public async Task<CommitResult> CommitAsync(TxnRequest request, RetryForever client)
    {
        Page? page;
        lock (_gate)
        {
            _free.TryPop(out page);
        }

        // The page of a rejected commit is not reused, because its version is unknown.
        page ??= new Page(StrictUtf8.Encode(prefix + session.NewName()));
        var answer = await SendAsync(request, page, client);

        // An earlier attempt leaves the next version. A lower one is the record of an older commit, from a backup.
        var result = answer.Succeeded
            ? Read(answer.Responses[0].ResponseTxn, answer.Header.Revision)
            : answer.Responses[0].ResponseRange.Kvs is [var note] && note.Version > page.Version
                ? new CommitResult(note.Value.Equals(Yes), note.ModRevision, Responses: null)
                : throw LoseSession();
        page.Version++;
        lock (_gate)
        {
            _free.Push(page);
        }

        return result;
    }

    /// <summary>Sends a commit, and reports a rejection only if no attempt can take effect.</summary>
    private async Task<TxnResponse> SendAsync(TxnRequest request, Page page, RetryForever client)
    {
        try
        {
            return await client.TxnAsync(Bind(request, page), session.Closed);
        }
        catch (RpcException e) when (FailedCalls.MayTakeEffect(e))
        {
            // An earlier attempt may hold a lock that nobody would release. Whichever writes the page first decides.
            var withdrawal = Bind(new TxnRequest(), page);
            withdrawal.Success[0] = Note(page, Withdrawn);
            var answer = await client.InsistAsync(
                withdrawal,
                static rejection => !Refusals.IsDenial(rejection) && !EtcdErrors.LeaseNotFound.Is(rejection),
                session.Closed);
            if (answer.Succeeded || answer.Responses[0].ResponseRange.Kvs.Any(static note => note.Value == Withdrawn))
            {
                throw;
            }

            return answer;
        }
    }

    private TxnRequest Bind(TxnRequest request, Page page)
    {
        var inner = request.Clone();
        inner.Success.Add(Note(page, Yes));
        inner.Failure.Add(Note(page, No));
        var bound = new TxnRequest { Compare = { Keys.HasVersion(page.Key, page.Version) } };
        bound.Success.Add(new RequestOp { RequestTxn = inner });
        bound.Failure.Add(Keys.Get(page.Key));
        return bound;
    }

    private SessionLostException LoseSession()
    {
        session.Lose(cause: null);
        return session.LostBy(cause: null);
    }

    private RequestOp Note(Page page, ByteString value) => new()
    {
        RequestPut = new PutRequest { Key = page.Key, Value = value, Lease = session.LeaseId },
    };

    private static CommitResult Read(TxnResponse inner, long revision) =>
        new(inner.Succeeded, revision, [.. inner.Responses.Take(inner.Responses.Count - 1)]);

    /// <summary>A key, and the version that it is expected to have.</summary>
    private sealed class Page(ByteString key)
    {
        public ByteString Key { get; } = key;

        public long Version { get; set; }
    }
}
