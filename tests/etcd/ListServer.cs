using Grpc.Core;
using Vigil.Api;

namespace Vigil.Tests.Etcd;

/// <summary>Serves a <see cref="ListStore"/>. A stream reads requests only while it has no event to send.</summary>
/// <param name="bug">The name of a deliberate bug; empty for none.</param>
internal sealed class ListServer(string bug) : KV.KVBase
{
    private readonly ListStore _store = new(bug: "");

    public void Bind(ServiceBinderBase binder)
    {
        KV.BindService(binder, this);
        Watch.BindService(binder, new Watches(_store, bug));
    }

    public override Task<PutResponse> Put(PutRequest request, ServerCallContext context) => _store.PutAsync(request);

    public override Task<RangeResponse> Range(RangeRequest request, ServerCallContext context) =>
        _store.RangeAsync(request);

    public override Task<DeleteRangeResponse> DeleteRange(DeleteRangeRequest request, ServerCallContext context) =>
        _store.DeleteAsync(request);

    public override Task<CompactionResponse> Compact(CompactionRequest request, ServerCallContext context) =>
        _store.CompactAsync(request);

    private sealed class Watches(ListStore store, string bug) : Watch.WatchBase
    {
        private readonly SemaphoreSlim _senders = new(bug == "one sender" ? 1 : int.MaxValue);

        public override async Task Watch(
            IAsyncStreamReader<WatchRequest> requestStream,
            IServerStreamWriter<WatchResponse> responseStream,
            ServerCallContext context)
        {
            try
            {
                await ServeAsync(requestStream, responseStream, context.CancellationToken);
            }
            catch (OperationCanceledException) when (bug == "endless handler")
            {
                await new TaskCompletionSource().Task;
            }
        }

        private async Task ServeAsync(
            IAsyncStreamReader<WatchRequest> requests,
            IServerStreamWriter<WatchResponse> responses,
            CancellationToken stop)
        {
            await requests.MoveNext(stop);
            var (watch, now) = (requests.Current.CreateRequest, (await store.RangeAsync(new())).Header);
            await SendAsync(new() { Header = now, Created = true });
            now = bug == "late start" ? (await store.RangeAsync(new())).Header : now;
            var start = watch.StartRevision > 0 ? watch.StartRevision : now.Revision + 1;
            var changes = store.WatchAsync(new(watch) { StartRevision = start }).GetAsyncEnumerator(stop);
            var delivered = Math.Max(1, start - 1);
            var (change, request) = (changes.MoveNextAsync().AsTask(), requests.MoveNext(stop));
            while (await await Task.WhenAny(change, request))
            {
                if (change.IsCompleted)
                {
                    await SendAsync(changes.Current);
                    delivered = changes.Current.Events.LastOrDefault()?.Kv.ModRevision ?? delivered;
                    change = changes.MoveNextAsync().AsTask();
                    continue;
                }

                if (bug != "no progress")
                {
                    await SendAsync(new() { Header = new() { Revision = delivered }, WatchId = -1 });
                }

                request = requests.MoveNext(stop);
            }

            async Task SendAsync(WatchResponse response)
            {
                await _senders.WaitAsync(CancellationToken.None);
                try
                {
                    await responses.WriteAsync(response, stop);
                }
                finally
                {
                    _senders.Release();
                }
            }
        }
    }
}
