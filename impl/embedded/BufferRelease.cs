using Grpc.Core;
using Vigil.Api;
using Vigil.Replica;

namespace Vigil.Embedded;

/// <summary>Frees the buffers of a store when it is idle, or when its process needs the memory. Thread-safe.</summary>
internal sealed class BufferRelease : IDisposable
{
    /// <summary>A store is idle once it has had no write for one to two of these intervals.</summary>
    private static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(5);

    private readonly ReplicaAssembly _replica;
    private readonly long _smallLogBytes;
    private readonly ITimer? _timer;
    private long _checkedRevision;
    private long _flushedRevision;
    private bool _isReleasing;

    /// <param name="replica">The store.</param>
    /// <param name="time">The clock for the idle time.</param>
    /// <param name="smallLogBytes">The size of a WAL whose entries an idle store keeps.</param>
    public BufferRelease(ReplicaAssembly replica, TimeProvider time, long smallLogBytes)
    {
        (_replica, _smallLogBytes) = (replica, smallLogBytes);
        replica.Member.Budget.ReleaseBuffers = () => Begin(isUrgent: true);
        _timer = replica.Node is null ? null : time.CreateTimer(_ => CheckIdle(), null, IdleInterval, IdleInterval);
    }

    public void Dispose() => _timer?.Dispose();

    private void CheckIdle()
    {
        var revision = _replica.Member.Store.CurrentRevision;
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
            _replica.Member.Supervisor.Run("store.release", () => ReleaseAsync(isUrgent));
        }
    }

    private async Task ReleaseAsync(bool isUrgent)
    {
        var member = _replica.Member;
        try
        {
            if (isUrgent)
            {
                member.Store.EvictBuffers();
            }

            if (_replica.Node is { } node && member.Store.Segments.Measure().UnflushedBytes > 0)
            {
                await node.ReclaimAsync(isUrgent ? 0 : _smallLogBytes, CancellationToken.None);
            }

            member.Budget.Report();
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
