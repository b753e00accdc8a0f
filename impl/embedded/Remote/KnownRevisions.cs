namespace Vigil.Embedded.Remote;

/// <summary>The latest revisions that a server has reported.</summary>
internal sealed class KnownRevisions
{
    private readonly object _gate = new();
    private (ulong ClusterId, long Current, long Compacted) _known;

    public (long Current, long Compacted) Latest
    {
        get
        {
            lock (_gate)
            {
                return (_known.Current, _known.Compacted);
            }
        }
    }

    /// <summary>Sends a linearizable request, and records its response.</summary>
    /// <remarks>If the response is older than what was known before the request, the store was reset.</remarks>
    public async Task<T> ObserveAsync<T>(Func<Task<T>> send, Func<T, Api.ResponseHeader> headerOf)
    {
        var before = Latest.Current;
        var response = await send();
        var header = headerOf(response);
        lock (_gate)
        {
            // Another response may have reported the reset already.
            _known = header.Revision < before && _known.Current >= before ? default : _known;
            Observe(header);
        }

        return response;
    }

    /// <summary>Forgets the revisions of the earlier history.</summary>
    public void Reset(Api.ResponseHeader header)
    {
        lock (_gate)
        {
            _known = (header.ClusterId, header.Revision, 0);
        }
    }

    /// <summary>Records a response, and returns its revision. Another cluster ID means a new store.</summary>
    public long Observe(Api.ResponseHeader header, long compacted = 0)
    {
        lock (_gate)
        {
            var earlier = header.ClusterId == _known.ClusterId ? _known : default;
            _known = (
                header.ClusterId, Math.Max(earlier.Current, header.Revision), Math.Max(earlier.Compacted, compacted));
            return header.Revision;
        }
    }
}
