using Vigil.Core;
using Vigil.Embedded.Hosting;

namespace Vigil.Embedded;

/// <summary>The settings of a <see cref="VigilStore"/>. They are not stored in the data directory.</summary>
public sealed record VigilStoreOptions
{
    /// <summary>The clock for leases and automatic compaction. The default is the system clock.</summary>
    public TimeProvider TimeProvider { get; init; } = RealEnvironment.Time;

    /// <summary>
    /// Compacts history that is older than this time, which must be at least one second. The time is measured while
    /// the store is open. If neither this property nor <see cref="RetainRevisions"/> is set, all history is kept.
    /// </summary>
    public TimeSpan? RetainFor { get; init; }

    /// <summary>
    /// Compacts all but this number of revisions, when the store is opened and every five minutes. At least 1.
    /// </summary>
    public long? RetainRevisions { get; init; }

    /// <summary>The limits of transactions and watch buffers.</summary>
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
