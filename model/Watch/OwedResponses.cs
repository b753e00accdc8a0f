namespace Vigil.Model;

/// <summary>The responses that a stream of watches owes, and the order in which they must come.</summary>
/// <remarks>
/// Responses have the order of their requests. Other responses may overtake a progress response, but a progress
/// response overtakes nothing. Each check throws a <see cref="WatchViolationException"/>. Only what is still owed is
/// kept, so this class can be part of a model checker's state.
/// </remarks>
/// <typeparam name="T">Describes the response to a creation or a cancellation.</typeparam>
/// <param name="isOrdered">False to accept any order, as etcd's client does. Progress is then optional.</param>
internal sealed class OwedResponses<T>(bool isOrdered = true)
    where T : class
{
    private readonly List<Entry> _entries = [];

    /// <summary>The number of progress requests that may or may not get a response.</summary>
    private int _optionalProgress;

    /// <summary>The responses other than progress, in the order of their requests.</summary>
    public IEnumerable<T> Pending => _entries.Select(static entry => entry.Response).OfType<T>();

    /// <summary>Records a request to create or cancel a watch.</summary>
    public void Add(T response) => _entries.Add(new(response, MinRevision: 0));

    /// <summary>Records a progress request, whose response must not be below a revision.</summary>
    public void AddProgress(long minRevision)
    {
        if (isOrdered)
        {
            _entries.Add(new(Response: null, minRevision));
        }
        else
        {
            _optionalProgress++;
        }
    }

    /// <summary>Removes one of the <see cref="Pending"/> responses, because its request needs none.</summary>
    public void Withdraw(T response) =>
        _entries.RemoveAt(_entries.FindIndex(entry => ReferenceEquals(entry.Response, response)));

    /// <summary>Checks a response to a creation or a cancellation.</summary>
    /// <param name="actual">Describes the response in a report.</param>
    /// <param name="matches">Whether the response is the one that is owed.</param>
    /// <returns>What was owed, and the number of requests that the response overtook.</returns>
    public (T Owed, int Overtaken) Take(object actual, Func<T, bool> matches)
    {
        var index = _entries.FindIndex(entry => entry.Response is { } owed && (isOrdered || matches(owed)));
        if (index < 0 || _entries[index].Response is not { } next || !matches(next))
        {
            throw Unexpected(actual, index);
        }

        _entries.RemoveAt(index);
        return (next, index);
    }

    /// <summary>Records that the response just taken created a watch of a future revision.</summary>
    /// <remarks>
    /// Progress must not follow such a creation. It therefore waits for the earlier progress requests, unless that
    /// delays later responses. Those requests then need no response.
    /// </remarks>
    /// <param name="overtaken">The number of requests that the creation overtook.</param>
    /// <param name="mayBeReached">Whether the store may have reached the revision since, which allows progress.</param>
    public void CreatedInFuture(int overtaken, bool mayBeReached)
    {
        if (isOrdered && overtaken < _entries.Count)
        {
            _entries.RemoveRange(0, overtaken);
            _optionalProgress += mayBeReached ? overtaken : 0;
        }
    }

    /// <summary>Checks a response to a progress request.</summary>
    public void TakeProgress(long revision)
    {
        if (_entries is [{ Response: null } first, ..] && revision >= first.MinRevision)
        {
            _entries.RemoveAt(0);
        }
        else if (_optionalProgress > 0)
        {
            _optionalProgress--;
        }
        else
        {
            throw Unexpected($"progress of the stream at revision {revision}", _entries.Count > 0 ? 0 : -1);
        }
    }

    /// <summary>Checks a stream that has no further response. It must owe nothing.</summary>
    public void Idle()
    {
        _optionalProgress = 0;
        if (_entries is [var first, ..])
        {
            throw Violation($"never delivered {first}");
        }
    }

    /// <summary>Returns a violation of the rules of a whole stream.</summary>
    public static WatchViolationException Violation(string problem) =>
        new(WatchRule.AnsweredInOrder, "The stream", problem);

    private WatchViolationException Unexpected(object actual, int next) =>
        Violation($"delivered {actual}, but the next request needs {(next < 0 ? "none" : _entries[next])}");

    /// <param name="Response">The response; null for progress.</param>
    /// <param name="MinRevision">The lowest revision that progress can have.</param>
    private readonly record struct Entry(T? Response, long MinRevision)
    {
        public override string ToString() => Response?.ToString() ?? $"progress at revision {MinRevision} or later";
    }
}
