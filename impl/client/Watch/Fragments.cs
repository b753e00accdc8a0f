using Grpc.Core;
using Vigil.Api;

namespace Vigil.Client;

/// <summary>Turns the fragments of a watch response into responses that have whole revisions.</summary>
/// <remarks>
/// etcd puts up to 1,000 revisions into one response, whatever their size. Only the last revision of a fragment can
/// continue in the next fragment, so only that revision is held back.
/// </remarks>
/// <param name="maxBytes">The maximum size of the events that are held back.</param>
internal sealed class Fragments(int maxBytes)
{
    /// <summary>The events of a revision that might be incomplete.</summary>
    private List<Event> _held = [];
    private long _heldBytes;

    /// <summary>Adds a response from the stream.</summary>
    /// <returns>A response with the revisions that are now complete; null if there are none.</returns>
    /// <exception cref="RpcException">A revision exceeds the size limit.</exception>
    public WatchResponse? Add(WatchResponse part)
    {
        if (!part.Fragment && (_held.Count == 0 || part.Events.Count == 0))
        {
            return part;
        }

        var complete = new WatchResponse { Header = part.Header, WatchId = part.WatchId };
        foreach (var change in part.Events)
        {
            if (_held.Count > 0 && _held[0].Kv.ModRevision != change.Kv.ModRevision)
            {
                Release(complete);
            }

            Hold(change);
        }

        if (!part.Fragment)
        {
            Release(complete);
        }

        return complete.Events.Count > 0 ? complete : null;
    }

    private void Hold(Event change)
    {
        _held.Add(change);
        _heldBytes += change.CalculateSize();
        if (_heldBytes > maxBytes)
        {
            throw new RpcException(new Status(
                StatusCode.ResourceExhausted,
                $"The events of revision {change.Kv.ModRevision} are larger than {maxBytes} bytes. Raise"
                + " FragmentedBytesMax, or watch fewer keys or without PrevKv."));
        }
    }

    private void Release(WatchResponse complete)
    {
        complete.Events.Add(_held);
        (_held, _heldBytes) = ([], 0);
    }
}
