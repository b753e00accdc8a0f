using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Tests.Support;

namespace Vigil.Scenarios.Concurrency;

/// <summary>Observes which clients wait, by the keys that locks and elections create.</summary>
internal sealed class Waiting : IDisposable
{
    private readonly AsyncDuplexStreamingCall<WatchRequest, WatchResponse> _watch;

    private Waiting(AsyncDuplexStreamingCall<WatchRequest, WatchResponse> watch) => _watch = watch;

    /// <summary>Grants the leases 1 and 2, and watches all keys.</summary>
    public static async Task<Waiting> BeginAsync(Errors.Server server)
    {
        await server.Lease.LeaseGrantAsync(new LeaseGrantRequest { ID = 1, TTL = 600 });
        await server.Lease.LeaseGrantAsync(new LeaseGrantRequest { ID = 2, TTL = 600 });
        var watch = server.Watch.Watch(deadline: DateTime.UtcNow + Hang.Timeout);
        await watch.RequestStream.WriteAsync(new WatchRequest
        {
            CreateRequest = new WatchCreateRequest { Key = Of("\0"), RangeEnd = Of("\0") },
        });
        await watch.ResponseStream.MoveNext(default);
        return new Waiting(watch);
    }

    /// <summary>Waits for the next event and returns it as "PUT a/1" or "DELETE a/1".</summary>
    public async Task<string> NextAsync()
    {
        await _watch.ResponseStream.MoveNext(default);
        return string.Join(
            ", ",
            _watch.ResponseStream.Current.Events.Select(change =>
                $"{change.Type.ToString().ToUpperInvariant()} {change.Kv.Key.ToStringUtf8()}"));
    }

    public static ByteString Of(string text) => ByteString.CopyFromUtf8(text);

    public void Dispose() => _watch.Dispose();
}
