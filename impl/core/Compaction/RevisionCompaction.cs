namespace Vigil.Core;

/// <summary>Represents a compaction policy that retains a fixed number of revisions.</summary>
/// <remarks>
/// The policy is evaluated every five minutes. Based on etcd's <c>server/etcdserver/api/v3compactor/revision.go</c>.
/// </remarks>
public sealed class RevisionCompaction : ICompactionPolicy
{
    private readonly long _retention;
    private long _compacted;

    /// <summary>Initializes a new instance of the <see cref="RevisionCompaction"/> class.</summary>
    /// <remarks>
    /// The policy retains <paramref name="retention"/> revisions before the current revision. The number must be at
    /// least 1.
    /// </remarks>
    public RevisionCompaction(long retention)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(retention, 1);
        _retention = retention;
    }

    /// <inheritdoc/>
    public TimeSpan Interval => TimeSpan.FromMinutes(5);

    /// <inheritdoc/>
    public long? Decide(TimeSpan now, long revision)
    {
        var target = revision - _retention;
        return target > _compacted ? target : null;
    }

    /// <inheritdoc/>
    public void Done(TimeSpan now, long compacted) => _compacted = compacted;
}
