using Vigil.Core;
using Vigil.Embedded.Hosting;

namespace Vigil.Embedded;

/// <summary>Specifies the settings of a <see cref="VigilStore"/>.</summary>
/// <remarks>The settings are not saved in the data directory, so pass them each time you open the store.</remarks>
public sealed record VigilStoreOptions
{
    /// <summary>Gets the clock for lease expiry and automatic compaction. The default is the system clock.</summary>
    public TimeProvider TimeProvider { get; init; } = RealEnvironment.Time;

    /// <summary>Gets how long the store retains history before it compacts the history automatically.</summary>
    /// <remarks>
    /// The time must be at least one second, and it also passes while the store is closed. You cannot set both
    /// this property and <see cref="RetainRevisions"/>. If you set neither, the store keeps all history.
    /// </remarks>
    public TimeSpan? RetainFor { get; init; }

    /// <summary>Gets the number of revisions that automatic compaction retains.</summary>
    /// <remarks>
    /// The number must be at least 1. The store compacts older history when it is opened or closed, after about
    /// each MiB that it writes, and every five minutes. You cannot set both this property and
    /// <see cref="RetainFor"/>.
    /// </remarks>
    public long? RetainRevisions { get; init; }

    /// <summary>Gets a value that indicates whether an existing store is opened without writing to it.</summary>
    /// <remarks>
    /// Writes throw a <see cref="StoreException"/> with <see cref="StoreError.ReadOnly"/>. The store deletes no keys of
    /// expired leases and compacts no history. Several read-only stores can share a directory, but not with a writer.
    /// </remarks>
    public bool ReadOnly { get; init; }

    /// <summary>Gets the limits for transactions and watch buffers.</summary>
    public StoreOptions Limits { get; init; } = new();

    /// <summary>Returns valid options, or the defaults for null.</summary>
    internal static VigilStoreOptions Checked(VigilStoreOptions? options)
    {
        options ??= new VigilStoreOptions();
        ArgumentNullException.ThrowIfNull(options.TimeProvider);
        ArgumentNullException.ThrowIfNull(options.Limits);
        options.Limits.Checked();
        switch (options.RetainFor, options.RetainRevisions)
        {
            case (not null, not null):
                throw new ArgumentException("Set either RetainFor or RetainRevisions, not both.", nameof(options));
            case ({ } period, _):
                ArgumentOutOfRangeException.ThrowIfLessThan(period, TimeSpan.FromSeconds(1), nameof(RetainFor));
                break;
            case (_, { } revisions):
                ArgumentOutOfRangeException.ThrowIfLessThan(revisions, 1, nameof(RetainRevisions));
                break;
        }

        return options;
    }

    /// <summary>A policy has state, so each store gets its own.</summary>
    internal ICompactionPolicy? CreateCompactionPolicy() => (RetainFor, RetainRevisions) switch
    {
        ({ } period, _) => new PeriodicCompaction(period),
        (_, { } revisions) => new RevisionCompaction(revisions),
        _ => null,
    };
}
