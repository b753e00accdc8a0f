using Grpc.Core;
using Vigil.Core;
using Vigil.Replica;
using Vigil.Server.Mapping;

namespace Vigil.Server.Concurrency;

/// <summary>Watches changes of keys from a revision on. Not thread-safe; ends when it is disposed.</summary>
internal sealed class KeyChanges : IDisposable
{
    private readonly LocalMember _member;
    private readonly WatchStream _stream;

    /// <param name="member">The member whose store is watched; it must have reached the previous revision.</param>
    /// <param name="revision">The first revision to watch, inclusive.</param>
    /// <param name="ranges">The keys.</param>
    public KeyChanges(LocalMember member, long revision, params ReadOnlySpan<KeyRange> ranges)
    {
        _member = member;
        _stream = member.Store.OpenStream(ranges.Length);
        foreach (var range in ranges)
        {
            _stream.Create(new WatchOptions { Range = range, StartRevision = revision });
        }
    }

    /// <summary>Waits for the next changes.</summary>
    /// <returns>Null if changes were lost by a compaction, so that the keys have to be read again.</returns>
    /// <exception cref="OperationCanceledException">The token was cancelled first.</exception>
    /// <exception cref="RpcException">The watches don't fit into the member's memory.</exception>
    public async Task<Api.WatchResponse?> NextAsync(CancellationToken cancellationToken)
    {
        while (await _stream.WaitToReadAsync(cancellationToken))
        {
            while (_stream.TryBorrow(out var response))
            {
                if (response.Kind == WatchResponseKind.Refused)
                {
                    throw new RpcException(new Status(StatusCode.ResourceExhausted, $"{response.CancelReason}"));
                }

                if (response.Kind != WatchResponseKind.Created)
                {
                    return response.Kind == WatchResponseKind.Events ? response.ToWire(_member) : null;
                }
            }
        }

        return null;
    }

    public void Dispose() => _stream.Dispose();
}
