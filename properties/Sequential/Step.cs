using Vigil.Properties.Store;

namespace Vigil.Properties.Sequential;

/// <summary>One step of a <see cref="SequentialCase"/>.</summary>
/// <remarks>A step with a <c>Reader</c> applies to the reader with that number, from 1, or to all for 0.</remarks>
internal abstract record Step
{
    /// <summary>Makes a burst of writes, which cycles through some keys.</summary>
    internal sealed record Write([property: Size] int Count, KeySpan Keys) : Step
    {
        /// <summary>The number of keys between two consecutive writes; -2 for descending order.</summary>
        public int Skips { get; init; }

        /// <summary>The minimum size of each value.</summary>
        [Size]
        public int ValueBytes { get; init; }

        /// <summary>The number of writes in each transaction; 0 for no transactions.</summary>
        [Size]
        public int TxnSize { get; init; }

        /// <summary>Every nth write is a deletion; 0 for puts only.</summary>
        public int DeletesEvery { get; init; }

        /// <summary>The first reader takes a response after every nth request; 0 for never.</summary>
        public int ReadsEvery { get; init; }

        /// <summary>Whether the keys are attached to a new lease.</summary>
        public bool HasLease { get; init; }
    }

    /// <summary>Deletes keys at one revision.</summary>
    internal sealed record Delete(KeySpan Keys, bool PrevKv) : Step;

    /// <summary>Reads keys at a revision.</summary>
    internal sealed record Get(KeySpan Keys, RelativeRevision At) : Step;

    /// <summary>Sends requests with any options, which <see cref="RequestGenerator"/> derives from a seed.</summary>
    internal sealed record Send([property: Size] int Count, KeySpan Keys, int Seed) : Step;

    /// <summary>Revokes the oldest lease.</summary>
    internal sealed record Revoke : Step;

    /// <summary>Grants leases with one key each, renews half of the leases, and waits until all have expired.</summary>
    /// <remarks>The core has no clock, so it skips this step.</remarks>
    internal sealed record Expire([property: Size] int Count, [property: Size] int Renewals) : Step;

    /// <summary>Compacts history.</summary>
    internal sealed record Compact(RelativeRevision At) : Step;

    /// <summary>Frees the memory of some compacted revisions in each call.</summary>
    internal sealed record Scrub([property: Size] int Revisions, [property: Size] int Calls) : Step;

    /// <summary>Saves a snapshot, loads it into a new store, and reads that store.</summary>
    internal sealed record Snapshot : Step;

    /// <summary>Starts watches. Each range begins <c>Shift</c> keys after the previous range.</summary>
    /// <remarks>The step sets the range and the start of <c>Options</c>. Each API uses the options it has.</remarks>
    internal sealed record Watch([property: Size] int Count, KeySpan Keys, Model.WatchRequest Options) : Step
    {
        /// <summary>Whether it reads without copying: borrowed responses, or the embedded store's events.</summary>
        public bool Borrows { get; init; }

        /// <summary>Whether a watch of the core chooses its ID.</summary>
        public bool ChoosesId { get; init; }

        /// <summary>Whether a watch of the client requires a leader.</summary>
        public bool RequireLeader { get; init; }

        /// <summary>Whether a watch of the client saves its position.</summary>
        public bool SavesCursor { get; init; }

        /// <summary>Whether a watch without a cursor resumes from the position of its last response.</summary>
        public bool PassesPosition { get; init; }

        public int Shift { get; init; }

        public RelativeRevision? From { get; init; }
    }

    /// <summary>Opens a cache with a handler of changes, as a further reader. The core has none.</summary>
    internal sealed record Cache(KeySpan Keys) : Step;

    /// <summary>Reads up to a number of responses.</summary>
    internal sealed record Read(int Reader, [property: Size] int Responses) : Step;

    /// <summary>Requests a progress notification.</summary>
    internal sealed record RequestProgress(int Reader) : Step;

    /// <summary>Stops reading, and starts the same watches again after their last processed revisions.</summary>
    internal sealed record Resume(int Reader) : Step;

    /// <summary>Cancels watches. Between two canceled watches, <c>Skips</c> watches stay.</summary>
    internal sealed record Cancel([property: Size] int Count, int Skips) : Step
    {
        public List<T> Select<T>(IEnumerable<T> watches) =>
            [.. watches.Where((_, index) => index % (Skips + 1) == Skips).Take(Count)];
    }

    /// <summary>Breaks the connections of the watches.</summary>
    internal sealed record Disconnect : Step;

    /// <summary>Restarts the store with its history. The core also replays its commands on a snapshot.</summary>
    internal sealed record Restart : Step;

    /// <summary>Lets time pass, for progress notifications and automatic compaction.</summary>
    internal sealed record Wait([property: Size] int Seconds) : Step;

    /// <summary>Runs other steps at every nth release of the store's lock during a step, as a thread could.</summary>
    internal sealed record Interrupt(Step Outer, int Every, [property: Size] int Times, Step[] Others) : Step;
}
