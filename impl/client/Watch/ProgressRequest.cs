namespace Vigil.Client;

/// <summary>A consumer's request for a progress notification.</summary>
/// <remarks>
/// A server's responses don't name their requests, and etcd ignores some requests. A response therefore answers this
/// request by its revision, which must include everything that the store had when the consumer asked.
/// </remarks>
internal sealed class ProgressRequest
{
    private long _revision = long.MaxValue;

    /// <summary>The lowest revision that the consumer can use, if it starts later than its shared watch.</summary>
    public long MinRevision
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Records a revision of the store that was read after the request.</summary>
    /// <remarks>The request can be on several streams. The lowest revision counts, so each can answer it.</remarks>
    public void Bound(long revision)
    {
        var known = Volatile.Read(ref _revision);
        while (revision < known)
        {
            known = Interlocked.CompareExchange(ref _revision, revision, known);
        }
    }

    /// <summary>Whether a progress response with this revision answers the request.</summary>
    public bool IsAnsweredBy(long revision) => revision >= Volatile.Read(ref _revision) && revision >= MinRevision;
}
