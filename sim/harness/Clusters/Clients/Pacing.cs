using Vigil.Client;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>
/// Checks that a client backs off between retries according to its options. Otherwise the clients of a server that
/// comes back would overload it again.
/// </summary>
internal sealed class Pacing(SimProcess client, VigilClientOptions options, int servers, Action<Law, string> fail)
{
    private static readonly TimeSpan Millisecond = TimeSpan.FromMilliseconds(1);

    /// <summary>How long a pause of the client's process excuses unusual intervals.</summary>
    private static readonly TimeSpan ExcusedFor = TimeSpan.FromMinutes(2);

    /// <summary>Keyed by the request object, which the library reuses when it retries.</summary>
    private readonly Dictionary<object, Tries> _requests = new(ReferenceEqualityComparer.Instance);

    /// <summary>When the most recent streams ended.</summary>
    private readonly Queue<Moment> _streams = [];

    /// <summary>When each lease renewal stream began and ended, in order.</summary>
    private readonly List<(long Begin, long? End)> _renewals = [];

    /// <summary>Whether every request may be retried until it gets a response.</summary>
    public bool AllRetriesUnlimited { get; init; }

    /// <summary>The number of lease renewal streams.</summary>
    public int RenewalStreams => _renewals.Count;

    /// <summary>The number of watches that were requested from servers.</summary>
    public int WatchesOpened { get; private set; }

    /// <summary>Called for each watch that is requested from a server.</summary>
    public Action<Api.WatchCreateRequest>? OnWatch { get; set; }

    /// <summary>The number of transactions whose last permitted attempt has failed.</summary>
    public int ExhaustedTransactions { get; private set; }

    /// <summary>Records that a watch is requested from a server.</summary>
    public void WatchBegins(Api.WatchCreateRequest request)
    {
        WatchesOpened++;
        OnWatch?.Invoke(request);
    }

    /// <summary>Records that a stream begins.</summary>
    /// <param name="method">The name of the gRPC method.</param>
    /// <param name="ending">Canceled when the client ends the stream.</param>
    public void StreamBegins(string method, CancellationToken ending)
    {
        if (method == "LeaseKeepAlive")
        {
            var place = _renewals.Count;
            _renewals.Add((client.Clock.GetTimestamp(), null));
            ending.UnsafeRegister(
                _ => _renewals[place] = (_renewals[place].Begin, client.Clock.GetTimestamp()), null);
        }
    }

    /// <summary>
    /// Checks that the pauses kept growing while a lease could not be renewed and no other renewals were running.
    /// </summary>
    /// <param name="first">The index of the first stream, from 0.</param>
    public void CheckKeepAliveRetries(int first)
    {
        for (var tries = 1; first + tries < _renewals.Count; tries++)
        {
            CheckPause(first + tries, tries);
        }
    }

    /// <summary>Checks the retries of a single renewal that has ended, with no others running concurrently.</summary>
    /// <param name="first">The index of its first stream, from 0.</param>
    /// <param name="isGivenUp">Whether the renewal failed because no server could be reached.</param>
    public void CheckRenewalRetries(int first, bool isGivenUp)
    {
        var tries = _renewals.Count - first;
        if (isGivenUp && tries != options.AttemptsMax)
        {
            fail(Law.BacksOff, $"{client.Name} gave up a renewal after {tries} of {options.AttemptsMax} attempts.");
        }

        for (var attempt = 1; attempt < tries; attempt++)
        {
            CheckPause(first + attempt, attempt);
        }
    }

    private Tries TriesOf(object request) =>
        _requests.TryGetValue(request, out var tries) ? tries : _requests[request] = new Tries();

    private void CheckPause(int stream, int failures)
    {
        var pause = _renewals[stream - 1].End is { } end
            ? client.Clock.GetElapsedTime(end, _renewals[stream].Begin)
            : TimeSpan.MinValue;
        if (client.StepTime == TimeSpan.Zero && !Fits(pause, failures))
        {
            fail(
                Law.BacksOff,
                $"{client.Name} tried to renew a lease again {pause.TotalMilliseconds} ms after failure {failures}; "
                + $"the longest allowed pause is {Longest(failures).TotalMilliseconds} ms.");
        }
    }

    /// <summary>Allows a request to be retried until it gets a response, with growing pauses.</summary>
    public void AllowUnlimitedRetries(object request) => TriesOf(request).IsUnlimited = true;

    /// <summary>Records that a request is sent.</summary>
    public void Begin(object request)
    {
        var tries = TriesOf(request);
        if (tries.Count > 0 && tries.End is { } end && IsCalmSince(end) && SeesAllAttempts)
        {
            var pause = client.Clock.GetElapsedTime(end.At);
            var rounds = tries.Count % servers == 0 ? tries.Count / servers : 0;
            if (!Fits(pause, rounds))
            {
                fail(
                    Law.BacksOff,
                    $"{client.Name} sent a request again {pause.TotalMilliseconds} ms after attempt {tries.Count} "
                    + $"failed; the longest allowed pause is {Longest(rounds).TotalMilliseconds} ms.");
            }
        }

        tries.Count++;
        var logins = options.User is null ? 0 : CallHeaders.MaxLogins;
        if (tries.Count - logins > options.AttemptsMax && !tries.IsUnlimited && !AllRetriesUnlimited)
        {
            fail(Law.BacksOff, $"{client.Name} sent {request} {tries.Count} times, not at most {options.AttemptsMax}.");
        }
    }

    /// <summary>Records that an attempt ended.</summary>
    /// <param name="request">The request.</param>
    /// <param name="isAnswered">
    /// Whether this was the last attempt; sending the same object again then counts as a new request.
    /// </param>
    public void End(object request, bool isAnswered)
    {
        if (isAnswered)
        {
            _requests.Remove(request);
        }
        else
        {
            TriesOf(request).End = Now;
            ExhaustedTransactions += request is Api.TxnRequest && CountOf(request) == options.AttemptsMax ? 1 : 0;
        }
    }

    /// <summary>The number of failed attempts for a request.</summary>
    public int CountOf(object request) => _requests.TryGetValue(request, out var tries) ? tries.Count : 0;

    /// <summary>Records that a stream ended.</summary>
    public void StreamEnds()
    {
        _streams.Enqueue(Now);
        if (_streams.Count > 64)
        {
            _streams.Dequeue();
        }
    }

    /// <summary>Checks the pause before a watch resumes after consecutive failures.</summary>
    /// <param name="failures">The number of failures that the library counted.</param>
    /// <param name="hasHeld">Whether the last stream had delivered anything.</param>
    public void Reconnects(int failures, bool hasHeld)
    {
        if (hasHeld && failures != 1)
        {
            fail(Law.BacksOff, $"A watch of {client.Name} was interrupted once, but counted {failures} failures.");
        }

        if (SeesAllAttempts && !_streams.Any(end => IsPauseOf(end, failures) || IsExcuse(end)))
        {
            fail(
                Law.BacksOff,
                $"A watch of {client.Name} resumed after {failures} failures, but no stream had ended "
                + $"{Longest(failures).TotalMilliseconds} ms before, or half of that.");
        }
    }

    /// <summary>An attempt that fails in its login sends no request, so the pauses around it can't be judged.</summary>
    private bool SeesAllAttempts => options.User is null;

    private Moment Now => new(client.Clock.GetTimestamp(), client.Disturbances);

    private bool IsCalmSince(Moment moment) =>
        moment.Disturbances == client.Disturbances && client.StepTime == TimeSpan.Zero;

    private bool IsPauseOf(Moment end, int failures) =>
        failures > 0 && Fits(client.Clock.GetElapsedTime(end.At), failures);

    private bool IsExcuse(Moment end) => !IsCalmSince(end) && client.Clock.GetElapsedTime(end.At) < ExcusedFor;

    /// <summary>
    /// Whether a pause is within the permitted range. Pauses are whole milliseconds, clocks that run fast or slow round
    /// them, and a timer may fire early by less than a tick.
    /// </summary>
    private bool Fits(TimeSpan pause, int failures)
    {
        var (longest, tolerance) = (Longest(failures), client.Clock.Drift == 0 ? TimeSpan.Zero : Millisecond);
        return pause > (longest / 2) - Millisecond - SimClock.Tick - tolerance && pause <= longest + tolerance;
    }

    /// <summary>
    /// The longest permitted pause: none until every server has failed, then doubling with each failure.
    /// </summary>
    private TimeSpan Longest(int failures)
    {
        var longest = failures == 0 ? TimeSpan.Zero : options.BackoffMin;
        for (var i = 1; i < failures && longest < options.BackoffMax; i++)
        {
            longest *= 2;
        }

        return longest < options.BackoffMax ? longest : options.BackoffMax;
    }

    private readonly record struct Moment(long At, int Disturbances);

    private sealed class Tries
    {
        public int Count { get; set; }

        public Moment? End { get; set; }

        public bool IsUnlimited { get; set; }
    }
}
