using Vigil.Api;

namespace Vigil.Client;

/// <summary>Tracks how far a watch was delivered to its consumer, and so where a new stream must start.</summary>
/// <remarks>
/// For example, a watch from 0 is created at revision 9, so it continues from 10. After events of revision 12 it
/// continues from 13, and after progress at 20 from 21. If a new stream from 21 sends revision 20 again, the event is
/// dropped. Progress that may have overtaken events moves nothing: before 3.4.25 and 3.5.8, etcd can send such
/// progress on request (#15220). If a stream still sends events below its own progress, they are delivered. Source:
/// etcd <c>client/v3/watch.go</c>, <c>serveSubstream</c>.
/// </remarks>
internal sealed class WatchCursor(long startRevision)
{
    /// <summary>Lower revisions were delivered, or were not requested from this stream.</summary>
    private long _first = startRevision;

    /// <summary>
    /// The first revision that was not delivered; 0 while a watch from the current revision does not know it yet.
    /// </summary>
    /// <remarks>Consumers that want to join a shared watch read this property from other threads.</remarks>
    public long Next
    {
        get => Volatile.Read(ref field);
        private set => Volatile.Write(ref field, value);
    } = startRevision;

    /// <summary>Returns the revision from which to resume a broken watch.</summary>
    public long Resume()
    {
        _first = Next;
        return Next;
    }

    /// <summary>Records that the server created the watch.</summary>
    public void Created(long revision)
    {
        Next = Next == 0 ? revision + 1 : Next;
        _first = _first == 0 ? Next : _first;
    }

    /// <summary>Removes events that were delivered before, and records the rest as delivered.</summary>
    /// <returns>False when nothing is left to deliver.</returns>
    public bool Deliver(WatchResponse response, IWatchObserver? observer)
    {
        if (response.IsProgressNotify)
        {
            var isNews = response.Header.Revision + 1 >= Next;
            Next = isNews && !response.MayOvertakeEvents ? response.Header.Revision + 1 : Next;
            if (!isNews)
            {
                observer?.DisbelievedProgress(response.Header.Revision);
            }

            return isNews;
        }

        var old = 0;
        while (old < response.Events.Count && response.Events[old].Kv.ModRevision < _first)
        {
            old++;
        }

        if (old > 0)
        {
            observer?.Disbelieved(response.Header.Revision, [.. response.Events.Take(old)]);
            var news = response.Events.Skip(old).ToArray();
            response.Events.Clear();
            response.Events.Add(news);
        }

        if (response.Events.Count == 0)
        {
            return false;
        }

        Next = _first = response.Events[^1].Kv.ModRevision + 1;
        return true;
    }
}
