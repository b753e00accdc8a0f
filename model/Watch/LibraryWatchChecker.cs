using static Vigil.Model.WatchResponse;
using static Vigil.Model.WatchRule;

namespace Vigil.Model;

/// <summary>
/// The rules that the client library and the embedded store add to a watch: its first responses, its progress
/// requests, and snapshots in place of compaction errors.
/// </summary>
/// <remarks>Create it when the watch is requested. Each check throws a <see cref="WatchViolationException"/>.</remarks>
internal sealed class LibraryWatchChecker
{
    private readonly IStoreHistory _store;

    /// <summary>The number of progress requests, less the number of progress responses.</summary>
    private int _progressRequests;

    /// <summary>The revision that a progress response must reach; null if none is owed.</summary>
    private long? _owedProgress;

    /// <summary>Begins to check a watch.</summary>
    /// <param name="request">The request.</param>
    /// <param name="store">The store, whose compacted revision is exact.</param>
    /// <param name="startsNow">Whether the watch certainly exists before the next write.</param>
    public LibraryWatchChecker(WatchRequest request, IStoreHistory store, bool startsNow)
    {
        _store = store;
        IsFirstReadOwed = request.SnapshotFirst || request.FromLastRevision;
        var start = IsFirstReadOwed ? 0 : request.StartRevision;
        Watch = new WatchChecker(request with { StartRevision = start }, store.Revision, store.CompactRevision);
        Watch = startsNow && !IsFirstReadOwed && start == 0 ? Watch.From(store.Revision + 1) : Watch;
    }

    /// <summary>The position of the watch.</summary>
    public WatchChecker Watch { get; private set; }

    /// <summary>Whether the next response must be the snapshot or the pair that the watch starts with.</summary>
    public bool IsFirstReadOwed { get; private set; }

    /// <summary>Whether the watch has yet to report its creation.</summary>
    public bool IsCreationOwed => Request.CreatedNotify && !Watch.IsCreated;

    /// <summary>Whether the watch must deliver another response.</summary>
    public bool IsResponseOwed => IsFirstReadOwed || IsCreationOwed || _owedProgress is not null
        || Watch.StartsCompacted || Watch.Undelivered(_store).Any();

    private WatchRequest Request => Watch.Request;

    /// <summary>Returns the request for a new watch that continues from a revision.</summary>
    public WatchRequest ResumeFrom(long revision) =>
        Request with { StartRevision = revision, SnapshotFirst = false, FromLastRevision = false };

    /// <summary>Records a progress request. It needs no response while the watch waits for a future revision.</summary>
    public void RequestProgress()
    {
        _progressRequests++;
        _owedProgress = Watch.IsInFuture(_store) ? _owedProgress : _store.Revision;
    }

    /// <summary>Checks the next response.</summary>
    public void Check(WatchResponse response)
    {
        if (IsFirstReadOwed)
        {
            (Watch, IsFirstReadOwed) = (CheckFirstRead(response), false);
            return;
        }

        Watch = response switch
        {
            Compacted when Request.Resync =>
                throw Watch.Violation(StateRebuilt, "reported a compaction instead of delivering a snapshot"),
            Created when !Request.CreatedNotify =>
                throw Watch.Violation(Filtered, "reported its creation, which it did not request"),
            Events or Progress when IsCreationOwed =>
                throw Watch.Violation(AnsweredInOrder, $"delivered {response} before its creation"),
            Progress when !Request.ProgressNotify && _progressRequests == 0 =>
                throw Watch.Violation(Filtered, "got more progress responses than it requested"),
            _ => Watch.Check(response, _store),
        };
        if (response is Progress)
        {
            _progressRequests--;
            _owedProgress = response.Revision >= _owedProgress ? null : _owedProgress;
        }
    }

    /// <inheritdoc cref="WatchChecker.Check(WatchEvent, IStoreHistory)"/>
    public void Check(WatchEvent actual) => Watch = Watch.Check(actual, _store);

    /// <summary>Checks a watch that has no further response. It must owe nothing.</summary>
    /// <param name="mayReconnect">Whether the watch may later resume after its last response.</param>
    public void Idle(bool mayReconnect)
    {
        if (IsFirstReadOwed || IsCreationOwed)
        {
            throw Watch.Violation(Convergence, "never delivered its first response");
        }

        var connected = Watch.Idle(_store);
        Watch = mayReconnect ? Watch : connected;
        if (_owedProgress is { } revision)
        {
            throw Watch.Violation(ProgressNotified, $"never got its progress at revision {revision} or later");
        }
    }

    /// <summary>The last modified pair arrives as an event. Without such a pair, the response has no events.</summary>
    private WatchChecker CheckFirstRead(WatchResponse response)
    {
        var actual = (response, Request.FromLastRevision) switch
        {
            (Snapshot snapshot, false) => snapshot.Pairs,
            (Events events, true) => [.. events.Items.Select(static one => one.Kv)],
            (Progress, true) => [],
            _ => throw Watch.Violation(StateRebuilt, $"should have read its range first, but delivered {response}"),
        };
        return Watch.Replace(new Snapshot(response.Revision, actual), _store, Request.FromLastRevision);
    }
}
