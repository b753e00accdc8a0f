using Vigil.Api;
using Vigil.Client;
using Vigil.Sim.Harness.Checks;

namespace Vigil.Sim.Harness.Suites.Client;

/// <summary>
/// Tracks what one watch should deliver according to the client library's documentation, and what it has delivered.
/// </summary>
internal sealed class ExpectedWatchEvents(
    FakeServers servers, ClientWatchOptions options, long maxSplitBytes, Action<string> fail)
{
    private readonly WatchCreateRequest _wanted = options.ToRequest(options.StartRevision).CreateRequest;

    /// <summary>
    /// The next revision to deliver; 0 while a watch from the current revision does not know which one that is.
    /// </summary>
    private long _next;

    /// <summary>
    /// The next revision after the last response that the user finished processing; null before the first.
    /// </summary>
    private long? _done;

    /// <summary>The newest revision when the watch last started without a position.</summary>
    private long _begun;

    /// <summary>The first revision of a delivered event; 0 before the first.</summary>
    private long _first;

    private bool _isFirst;
    private bool _wasCreated;
    private int _asked;
    private int _answered;

    /// <summary>The newest revision at the last progress request; 0 once it was answered.</summary>
    private long _askedAt;

    /// <summary>
    /// Records that the watch starts, or resumes from a saved position after its user was interrupted.
    /// </summary>
    /// <param name="saved">The saved position; null for none.</param>
    public void Begin(long? saved)
    {
        if (_done is null && !IsFromRange && options.StartRevision == 0)
        {
            CheckNow(saved);
        }
        else if (saved != _done && !(_done is null && !IsFromRange && saved == options.StartRevision))
        {
            fail($"a watch's user has processed all revisions below {_done}, but would resume from {saved}");
        }

        (_isFirst, _wasCreated, _begun) = (saved is null, false, saved is null ? servers.History.Revision : _begun);
        (_asked, _answered, _askedAt) = (0, 0, 0);
        _next = saved ?? (IsFromRange ? 0 : options.StartRevision);
    }

    /// <summary>Records that the user finished processing the last response.</summary>
    public void Done() => _done = _next > 0 ? _next : _done;

    /// <summary>Records that the user requests progress.</summary>
    public void Ask()
    {
        _asked++;
        _askedAt = servers.History.Revision;
    }

    /// <summary>Checks a response.</summary>
    public void Take(WatchResponse response)
    {
        if (response.Fragment || servers.Watches.BytesOf(response) > maxSplitBytes)
        {
            fail($"a watch whose fragments are limited to a total of {maxSplitBytes} bytes got {response.ToText()}");
        }

        var isFirst = _isFirst && !response.Created;
        _isFirst &= response.Created;
        if (response.Created)
        {
            TakeCreation(response.Header.Revision);
        }
        else if (response.Snapshot is { } range)
        {
            TakeRange(range, isOwed: options.Resync || (isFirst && options.SnapshotFirst));
        }
        else if (isFirst && options.FromLastRevision)
        {
            TakeNewest(response);
        }
        else if (isFirst && options.SnapshotFirst)
        {
            fail($"a watch should have started with a snapshot of the range, but started with {response.ToText()}");
        }
        else if (response.Events.Count == 0)
        {
            TakeProgress(response.Header.Revision);
        }
        else
        {
            TakeEvents(response);
        }
    }

    /// <summary>Checks, long after all faults were healed, that everything was delivered.</summary>
    public void CheckServed()
    {
        if (servers.History.Read(_wanted, _next == 0 ? _begun + 1 : _next).Any())
        {
            fail(
                $"a watch of {_wanted.ToText()} has a gap: it lacks the events of {_next} "
                + $"to {servers.History.Revision}");
        }

        if (_askedAt > 0)
        {
            fail($"a watch requested progress at {_askedAt}, but got no progress notification");
        }

        if (options.CreatedNotify && !_wasCreated)
        {
            fail("a watch got no creation response");
        }
    }

    /// <summary>Checks that the history needed by the watch was really compacted.</summary>
    public void CheckCompacted(long at)
    {
        if (options.Resync || at > servers.History.Compacted || _next >= at)
        {
            fail($"a watch that received all revisions below {_next} ended as compacted at {at}");
        }
    }

    /// <summary>
    /// Checks the position of a watch from the current revision whose user was interrupted before it finished any
    /// response: the watch must resume from its creation, not from a later revision.
    /// </summary>
    private void CheckNow(long? saved)
    {
        if (saved is { } from ? from <= _begun || (_first > 0 && from > _first) : _first > 0)
        {
            fail(
                $"a watch from the current revision, {_begun}, was interrupted after its user got {_first}, "
                + $"and would resume from {saved}");
        }
    }

    private bool IsFromRange => options.SnapshotFirst || options.FromLastRevision;

    private void TakeCreation(long revision)
    {
        if (!options.CreatedNotify || _wasCreated)
        {
            fail(_wasCreated
                ? "a watch got two creation responses"
                : "a watch got a creation response that it did not request");
        }

        _wasCreated = true;
        _next = _next == 0 ? revision + 1 : _next;
    }

    private void TakeRange(RangeResponse range, bool isOwed)
    {
        var revision = range.Header.Revision;
        if (!isOwed || !range.Kvs.SequenceEqual(servers.History.Read(_wanted.Key, _wanted.RangeEnd, revision)))
        {
            fail($"a watch of {_wanted.ToText()} got {range.ToText()} in place of history");
        }

        _next = revision + 1;
    }

    private void TakeNewest(WatchResponse response)
    {
        var revision = response.Header.Revision;
        var newest = servers.History.Read(_wanted.Key, _wanted.RangeEnd, revision)
            .Max(static pair => (long?)pair.ModRevision);
        if (response.Events.Count != (newest is null || options.NoPut ? 0 : 1)
            || response.Events.Any(change => change.Kv.ModRevision != newest))
        {
            fail(
                $"a watch should have started with the newest pair, at revision {newest}, "
                + $"but started with {response.ToText()}");
        }

        _next = revision + 1;
    }

    private void TakeProgress(long revision)
    {
        _answered++;
        _askedAt = revision >= _askedAt ? 0 : _askedAt;
        if (_answered > _asked)
        {
            fail($"a watch has requested progress {_asked} times, but got {_answered} responses");
        }

        if (revision + 1 < _next)
        {
            fail($"a watch that received all revisions below {_next} got a progress notification at {revision}");
        }

        if (_next > 0 && servers.History.Read(_wanted, _next, revision).Any())
        {
            fail($"a watch has a gap from revision {_next}, but got progress at {revision}");
        }

        _next = revision + 1;
    }

    private void TakeEvents(WatchResponse response)
    {
        var (first, last) = (response.Events[0].Kv.ModRevision, response.Events[^1].Kv.ModRevision);
        var owed = servers.History.Read(_wanted, _next == 0 ? first : _next, last);
        if (first <= (_next == 0 ? _begun : 0) || !owed.SequenceEqual(response.Events))
        {
            var gap = owed.Except(response.Events).Any() ? "has a gap: it " : "";
            fail($"a watch of {_wanted.ToText()} {gap}expected revision {_next} next, and got {response.ToText()}");
        }

        _first = _first == 0 ? first : _first;
        _next = last + 1;
    }
}
