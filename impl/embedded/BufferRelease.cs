using Grpc.Core;
using Vigil.Api;
using Vigil.Replica;

namespace Vigil.Embedded;

/// <summary>Frees the buffers of a store when it is idle, or when its process needs the memory. Thread-safe.</summary>
internal sealed class BufferRelease : IDisposable
{
    /// <summary>A store is idle once it has had no write for one to two of these intervals.</summary>
    private static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(5);

    private readonly LocalMember _member;
    private readonly ClusterNode? _node;
    private readonly long _smallLogBytes;
    private readonly ITimer? _timer;
    private long _checkedRevision;
    private long _flushedRevision;
    private bool _isReleasing;

    /// <param name="member">The store.</param>
    /// <param name="node">Writes its log; null for a store in memory.</param>
    /// <param name="time">The clock for the idle time.</param>
    /// <param name="smallLogBytes">The size of a WAL whose entries an idle store keeps.</param>
    public BufferRelease(LocalMember member, ClusterNode? node, TimeProvider time, long smallLogBytes)
    {
        (_member, _node, _smallLogBytes) = (member, node, smallLogBytes);
        member.Budget.ReleaseBuffers = () => Begin(isUrgent: true);
        _timer = node is null ? null : time.CreateTimer(_ => CheckIdle(), null, IdleInterval, IdleInterval);
    }

    public void Dispose() => _timer?.Dispose();

    /// <summary>Frees the buffers if the store has had no write since the previous call.</summary>
    public void CheckIdle()
    {
        var revision = _member.Store.CurrentRevision;
        if (Interlocked.Exchange(ref _checkedRevision, revision) == revision
            && Interlocked.Exchange(ref _flushedRevision, revision) != revision)
        {
            Begin(isUrgent: false);
        }
    }

    private void Begin(bool isUrgent)
    {
        if (!Interlocked.Exchange(ref _isReleasing, true))
        {
            _member.Supervisor.Run("store.release", () => ReleaseAsync(isUrgent));
        }
    }

    private async Task ReleaseAsync(bool isUrgent)
    {
        try
        {
            if (isUrgent)
            {
                _member.Store.EvictBuffers();
            }

            if (_node is not null && _member.Store.Segments.Measure().UnflushedBytes > 0)
            {
                await _node.ReclaimAsync(isUrgent ? 0 : _smallLogBytes, CancellationToken.None);
            }

            _member.Budget.Report();
        }
        catch (RpcException e) when (EtcdErrors.Stopped.Is(e))
        {
            // The store has closed, which frees everything.
        }
        finally
        {
            Volatile.Write(ref _isReleasing, false);
        }
    }
}
