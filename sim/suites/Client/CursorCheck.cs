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
        var position = new PositionChecker(isFromRequest ? request.StartRevision : _done ?? 0);
        try
        {
            if (isFromRequest && request.StartRevision == 0 && (saved ?? _first) is not null)
            {
                // The watch must resume from its creation, not from a later revision.
                new PositionChecker(_begun + 1).CheckSaved(saved ?? 0, limit: _first ?? long.MaxValue);
            }
            else if (saved != _done)
            {
                position.CheckSaved(saved ?? 0, position.Next == 0 ? 0 : position.FindLimit(request, store));
            }
        }
        catch (WatchViolationException violation)
        {
            fail($"a watch's user {violation.Problem}");
        }

        _begun = saved is null ? revision : _begun;
    }

    /// <summary>Records that the user has got events.</summary>
    public void Delivered(long revision) => _first ??= revision;

    /// <summary>Records that the user has processed the last response of a watch.</summary>
    public void Done(WatchChecker watch) => _done = watch.IsStarted ? watch.Next : _done;
}
