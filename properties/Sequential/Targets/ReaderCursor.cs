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
    public async Task<WatchRequest?> FindResumedAsync(LibraryWatchChecker checker)
    {
        if (_processed is not { } processed)
        {
            return null;
        }

        var saved = (await Store.LoadAsync(Name, CancellationToken.None))?.NextRevision ?? 0;
        var position = new PositionChecker(knowsIdleRevision && saved > 0 ? Math.Min(saved, processed) : processed);
        var limit = position.FindLimit(checker.Watch.Request, model);
        var isEquivalent = position.MayResumeFrom(saved, limit) && position.MayResumeFrom(processed, limit);
        return checker.ResumeFrom(isEquivalent ? saved : processed);
    }
}
