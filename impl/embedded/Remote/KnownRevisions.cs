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
