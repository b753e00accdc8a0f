using Vigil.Client;
using Vigil.Model;

namespace Vigil.Properties.Sequential.Targets;

/// <summary>The saved position of a reader, with the revision at which the reader expects to resume.</summary>
/// <param name="model">The store's history.</param>
/// <param name="knowsIdleRevision">
/// Whether the reader's checker advances while the watch is idle. The saved position does so only periodically.
/// </param>
internal sealed class ReaderCursor(ModelStore model, bool knowsIdleRevision)
{
    public const string Name = "reader";

    /// <summary>The revision after the last completely processed response.</summary>
    private long? _processed;

    public IWatchCursorStore Store { get; } = new MemoryCursorStore();

    /// <summary>Records that the reader requests a response, and so has processed the earlier ones.</summary>
    public void OnRead(LibraryWatchChecker checker) =>
        _processed = checker.IsFirstReadOwed || checker.IsCreationOwed ? _processed : checker.Watch.Next;

    /// <summary>Returns the watch that unchanged options must give; null if the reader has no position yet.</summary>
    /// <remarks>A position advances without its reader, but only over revisions that have nothing to deliver.</remarks>
    public async Task<WatchRequest?> FindResumedAsync(LibraryWatchChecker checker)
    {
        if (_processed is not { } processed)
        {
            return null;
        }

        var saved = (await Store.LoadAsync(Name, CancellationToken.None))?.NextRevision ?? 0;
        var isInRange = saved > (knowsIdleRevision ? 0 : processed) && saved <= model.State.Revision + 1;
        var (first, end) = (Math.Min(saved, processed), Math.Max(saved, processed));
        var isEquivalent = isInRange && !checker.Watch.From(first).Undelivered(model).Any(one => one.Revision < end);
        return checker.ResumeFrom(isEquivalent ? saved : processed);
    }
}
