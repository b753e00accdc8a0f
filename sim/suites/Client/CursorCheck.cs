using Vigil.Model;

namespace Vigil.Sim.Suites;

/// <summary>Checks the position that a watch has saved when its user is interrupted.</summary>
/// <param name="request">The watch's first request.</param>
/// <param name="store">The history of the watch.</param>
/// <param name="fail">Reports a violation.</param>
internal sealed class CursorCheck(WatchRequest request, ModelStore store, Action<string> fail)
{
    /// <summary>The revision after the last response that the user has processed; null before the first.</summary>
    private long? _done;

    /// <summary>The newest revision when the watch last started without a position.</summary>
    private long _begun;

    /// <summary>The revision of the first delivered event; null before it.</summary>
    private long? _first;

    /// <summary>Checks the position that a watch starts from; null for none.</summary>
    public void Begin(long? saved, long revision)
    {
        var isFromRequest = _done is null && !request.SnapshotFirst && !request.FromLastRevision;
        if (isFromRequest && request.StartRevision == 0)
        {
            // The watch must resume from its creation, not from a later revision.
            if (saved is null ? _first is not null : saved <= _begun || saved > _first)
            {
                fail($"a watch from the current revision, {_begun}, was interrupted after its user got {_first}, "
                    + $"and would resume from {saved}");
            }
        }
        else if (saved != _done && !IsEquivalent(saved, isFromRequest ? request.StartRevision : _done))
        {
            fail($"a watch's user has processed all revisions below {_done}, but would resume from {saved}");
        }

        _begun = saved is null ? revision : _begun;
    }

    /// <summary>Records that the user has got events.</summary>
    public void Delivered(long revision) => _first ??= revision;

    /// <summary>Records that the user has processed the last response of a watch.</summary>
    public void Done(WatchChecker watch) => _done = watch.IsStarted ? watch.Next : _done;

    /// <summary>A position advances without its user, but only over revisions that have nothing to deliver.</summary>
    private bool IsEquivalent(long? saved, long? done) => done is { } next && saved >= next
        && saved <= store.Revision + 1
        && !new WatchChecker(request).From(next).Undelivered(store).Any(change => change.Revision < saved);
}
