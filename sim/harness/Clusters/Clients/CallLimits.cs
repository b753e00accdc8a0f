using Grpc.Core;
using Vigil.Api;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>Checks that a client's calls respect their timeouts, and cancels some of them.</summary>
/// <param name="client">The client's process.</param>
/// <param name="timeout">The timeout of a call.</param>
/// <param name="givesUpAfter">
/// The delay after which the user cancels a call, in scheduler steps, or in units of 7 ms if odd; 0 for never.
/// </param>
/// <param name="isCalm">Whether there are no faults and no latency; calls must then take no time.</param>
/// <param name="fail">Called for each violation.</param>
internal sealed class CallLimits(
    SimProcess client, TimeSpan timeout, int givesUpAfter, bool isCalm, Action<Law, string> fail)
{
    /// <summary>Only every third call is canceled, so that the others still return results.</summary>
    private const int CancelInterval = 3;

    private int _calls;

    /// <summary>Starts tracking a call.</summary>
    /// <param name="what">The request, for reports.</param>
    public LimitedCall Begin(object what)
    {
        _calls++;
        return new LimitedCall(
            client, timeout, givesUpAfter > 0 && _calls % CancelInterval == 0 ? givesUpAfter : 0, isCalm, what, fail);
    }

    /// <summary>Starts checking the renewals of a lease that is kept alive.</summary>
    public RenewalPace Keep() => new(client, isCalm, fail);
}

/// <summary>Tracks one call of a client from start to end.</summary>
internal sealed class LimitedCall
{
    /// <summary>Allows for rounding by clocks that run fast or slow.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromMilliseconds(1);

    /// <summary>The server's request timeout, not counting elections that it may wait for.</summary>
    private static readonly TimeSpan ServerTimeout = TimeSpan.FromSeconds(5);

    private readonly SimProcess _client;
    private readonly TimeSpan _timeout;
    private readonly bool _isCalm;
    private readonly object _what;
    private readonly Action<Law, string> _fail;
    private readonly CancellationTokenSource? _user;
    private readonly long _begin;
    private readonly int _disturbances;
    private long _givenUp;
    private bool _isOver;

    public LimitedCall(
        SimProcess client, TimeSpan timeout, int givesUpAfter, bool isCalm, object what, Action<Law, string> fail)
    {
        _client = client;
        _timeout = timeout;
        _isCalm = isCalm;
        _what = what;
        _fail = fail;
        _begin = client.Clock.GetTimestamp();
        _disturbances = client.Disturbances;
        if (givesUpAfter > 0)
        {
            _user = new CancellationTokenSource();
            _ = client.Spawn("gives up", () => GiveUpAsync(_user, givesUpAfter));
        }
    }

    /// <summary>Canceled when the user cancels the call.</summary>
    public CancellationToken Token => _user?.Token ?? default;

    /// <summary>Records the end of the call.</summary>
    /// <param name="failure">The exception that ended it; null for a response.</param>
    public void End(Exception? failure)
    {
        _isOver = true;
        var isGivenUp = Token.IsCancellationRequested;
        if (failure is OperationCanceledException canceled && (!isGivenUp || canceled.CancellationToken != Token))
        {
            Fail(isGivenUp ? "by a token that is not its user's" : "as canceled, though nobody had canceled it");
        }

        if (isGivenUp && failure is RpcException { StatusCode: StatusCode.Cancelled } call)
        {
            Fail($"with {call.Status}, though its user had canceled it");
        }

        if (_disturbances != _client.Disturbances || _client.StepTime > TimeSpan.Zero)
        {
            return;
        }

        var took = _client.Clock.GetElapsedTime(_begin);
        if (_isCalm && (took > Tolerance || failure is RpcException { StatusCode: StatusCode.Unavailable }))
        {
            Fail($"{(failure is null ? "late" : $"with {failure.Message}")}, though there was no fault");
        }

        if (failure is RpcException { StatusCode: StatusCode.DeadlineExceeded }
            && took < _timeout - Tolerance - SimClock.Tick)
        {
            Fail("with DeadlineExceeded before its deadline");
        }

        // Half the timeout is enough, because servers' clocks may run fast.
        if (failure is RpcException { Status.Detail: var detail } && IsServerTimeout(detail)
            && took < ServerTimeout / 2)
        {
            Fail($"with \"{detail}\", though a server allows {ServerTimeout.TotalSeconds} s");
        }

        if (took > _timeout + Tolerance)
        {
            Fail("too late");
        }

        if (isGivenUp && _client.Clock.GetElapsedTime(_givenUp) > Tolerance)
        {
            Fail($"{_client.Clock.GetElapsedTime(_givenUp).TotalMilliseconds} ms after its user canceled it");
        }
    }

    private static bool IsServerTimeout(string detail) =>
        detail == EtcdErrors.Timeout.Message || detail == EtcdErrors.TimeoutDueToLeaderFail.Message;

    private async Task GiveUpAsync(CancellationTokenSource user, int steps)
    {
        if (steps % 2 == 0)
        {
            await ReaderPauses.YieldAsync(steps);
        }
        else
        {
            // A timer also fires while the library is only waiting.
            await Task.Delay(TimeSpan.FromMilliseconds(7 * steps), _client.Clock);
        }

        if (!_isOver)
        {
            _givenUp = _client.Clock.GetTimestamp();
            user.Cancel();
        }
    }

    private void Fail(string how) => _fail(
        Law.InTime,
        $"{_what} of {_client.Name} ended {how}: after {_client.Clock.GetElapsedTime(_begin).TotalMilliseconds} ms, "
        + $"with a timeout of {_timeout.TotalMilliseconds} ms.");
}
