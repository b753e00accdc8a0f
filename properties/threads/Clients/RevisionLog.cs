using System.Runtime.CompilerServices;
using Google.Protobuf;
using Vigil.Api;
using Vigil.Client;
using Vigil.Client.Merging;

namespace Vigil.Properties.Threads.Clients;

/// <summary>A minimal server for the layers above <see cref="IWatchSource"/>. Each revision puts a=x.</summary>
internal sealed class RevisionLog
{
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _revision = 2;
    private int _failures;

    public long Revision => Volatile.Read(ref _revision);

    public void Append(int revisions)
    {
        Interlocked.Add(ref _revision, revisions);
        WakeAll();
    }

    /// <summary>Fails the shared watches that are open, so that their consumers continue alone.</summary>
    public void FailSharedWatches()
    {
        Interlocked.Increment(ref _failures);
        WakeAll();
    }

    public IWatchSource Open(ClientWatchOptions options, long start) => new Source(this, options, start);

    /// <summary>Returns the pair only for a read at a given revision, with which a watch verifies the store.</summary>
    public Task<RangeResponse> ReadAsync(RangeRequest request, CancellationToken cancellationToken)
    {
        var response = new RangeResponse { Header = new ResponseHeader { Revision = Revision } };
        response.Kvs.Add(request.Revision > 0 ? [PairAt(request.Revision)] : Array.Empty<KeyValue>());
        return Task.FromResult(response);
    }

    private static KeyValue PairAt(long revision) => new()
    {
        Key = ByteString.CopyFromUtf8("a"),
        Value = ByteString.CopyFromUtf8("x"),
        CreateRevision = 2,
        ModRevision = revision,
        Version = revision - 1,
    };

    private void WakeAll() =>
        Interlocked.Exchange(ref _changed, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();

    private sealed class Source(RevisionLog log, ClientWatchOptions options, long start) : IWatchSource
    {
        private readonly int _failuresBefore = Volatile.Read(ref log._failures);
        private long _next = start;
        private int _owesProgress;
        private int _paidProgress;

        public long Next => Volatile.Read(ref _next);

        public StoreMark Store => options.Origin;

        private bool HasFailed =>
            options.Health is SharedWatch && Volatile.Read(ref log._failures) > _failuresBefore;

        public void RequestProgress(ProgressRequest request)
        {
            request.Bound(log.Revision);
            Interlocked.Increment(ref _owesProgress);
            log.WakeAll();
        }

        public async IAsyncEnumerable<WatchResponse> ReadAllAsync(
            [EnumeratorCancellation] CancellationToken cancellationToken)
        {
            options.Health?.Connected();
            while (true)
            {
                var changed = Volatile.Read(ref log._changed).Task;
                var owesProgress = Volatile.Read(ref _owesProgress);
                var response = new WatchResponse { Header = new ResponseHeader { Revision = log.Revision } };
                if (HasFailed)
                {
                    throw new WatchCanceledException(response);
                }

                if (Next <= response.Header.Revision)
                {
                    var revision = Interlocked.Increment(ref _next) - 1;
                    response.Events.Add(new Event { Kv = PairAt(revision) });
                    yield return response;
                }
                else if (owesProgress > _paidProgress)
                {
                    _paidProgress = owesProgress;
                    yield return response;
                }
                else
                {
                    await changed.WaitAsync(cancellationToken);
                }
            }
        }
    }
}
