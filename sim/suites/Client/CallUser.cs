using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Client;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Suites;

/// <summary>A user that makes read, write and lease renewal calls one at a time.</summary>
internal sealed class CallUser(
    int number,
    VigilClient client,
    SimProcess process,
    CallLimits limits,
    Pacing pacing,
    VigilClientOptions options,
    FakeServers servers,
    SilentServer silent,
    bool isAlone,
    bool isPrompt,
    bool isCalm,
    Func<string, int, int> below,
    Action<string> fail)
{
    private const int Leases = 2;

    private int _writes;
    private int _exhaustedBeforeCall;

    /// <summary>Makes the given number of calls.</summary>
    public async Task RunAsync(int calls)
    {
        foreach (var index in process.Scheduler.Repeat($"call of user {number}", calls))
        {
            switch (below("call", 6))
            {
                case 0 or 1:
                    var range = new RangeRequest { Key = ModelMapping.ToApi(FakeHistory.KeyOf(0)) };
                    var failure = await CallAsync(range, token => client.GetAsync(range, token));
                    Check(failure, range, isRead: true);
                    break;
                case 2 or 3:
                    await WriteAsync();
                    break;
                case 4:
                    await RenewAsync(1 + below("lease", Leases));
                    break;
                default:
                    await KeepAsync(1 + below("lease", Leases));
                    break;
            }

            await Task.Delay(TimeSpan.FromMilliseconds(below("thinks", 10) * 50), process.Clock);
        }
    }

    private async Task WriteAsync()
    {
        var put = new PutRequest
        {
            Key = ModelMapping.ToApi(FakeHistory.KeyOf(0)),
            Value = ByteString.CopyFromUtf8($"{number}.{++_writes}"),
        };
        var failure = await CallAsync(put, token => client.PutAsync(put, token));
        Check(failure, put, isRead: false);
        if (servers.Keys.CountOf(put.Value.ToStringUtf8()) > 1)
        {
            fail("the servers received a write twice");
        }
    }

    private async Task RenewAsync(long lease)
    {
        var (before, first) = (servers.Leases.SecondsOf(lease), pacing.RenewalStreams);
        var failure = await CallAsync(
            $"renewal of {lease}",
            async token => Check(lease, before, await client.KeepLeaseAliveOnceAsync(lease, token)));
        Check(failure);
        if (isAlone)
        {
            pacing.CheckRenewalRetries(first, isGivenUp: failure is { StatusCode: StatusCode.Unavailable });
        }
    }

    private async Task KeepAsync(long lease)
    {
        using var enough = new CancellationTokenSource(TimeSpan.FromSeconds(1 + below("keeps", 5)), process.Clock);
        var pace = limits.Keep();
        var renewals = 0;
        try
        {
            var before = servers.Leases.SecondsOf(lease);
            await foreach (var renewal in client.KeepLeaseAliveAsync(lease, enough.Token))
            {
                Check(lease, before, renewal);
                renewals++;
                pace.Renewed(renewal.TTL);
                before = servers.Leases.SecondsOf(lease);
            }

            fail("a lease is no longer renewed, though it has not ended");
        }
        catch (OperationCanceledException canceled) when (enough.IsCancellationRequested)
        {
            pace.CheckStillKept();
            if (isCalm && renewals == 0)
            {
                fail("a lease was never renewed, though there was no fault");
            }

            if (canceled.CancellationToken != enough.Token)
            {
                fail("a renewal that its user canceled ended with a different token");
            }
        }
        catch (RpcException failure)
        {
            Check(failure);
        }
    }

    private async Task<RpcException?> CallAsync(object what, Func<CancellationToken, Task> call)
    {
        _exhaustedBeforeCall = pacing.ExhaustedTransactions;
        var limited = limits.Begin(what);
        var begin = process.Clock.GetTimestamp();
        try
        {
            await call(limited.Token);
            limited.End(null);
        }
        catch (RpcException failure)
        {
            limited.End(failure);
            silent.Failed(begin, isRenewal: what is string, failure);
            return failure;
        }
        catch (OperationCanceledException canceled)
        {
            limited.End(canceled);
        }

        return null;
    }

    private void Check(RpcException? failure, object request, bool isRead)
    {
        Check(failure);

        // A call that overtakes a watch first reads the watch's start, and may spend its attempts on that transaction.
        var failedAtWatchStart = pacing.CountOf(request) == 0 && pacing.ExhaustedTransactions > _exhaustedBeforeCall;
        var isPassing = failure is not null
            && (failure.StatusCode == StatusCode.Unavailable || servers.ResponseFaults.IsPassing(failure.Status));
        if (isRead && !failedAtWatchStart && isPassing && pacing.CountOf(request) < options.AttemptsMax)
        {
            fail($"a read was abandoned after {pacing.CountOf(request)} of {options.AttemptsMax} attempts");
        }
    }

    /// <summary>
    /// Checks that a failure is either a server's response, or reports that no server was reachable or that time ran
    /// out.
    /// </summary>
    private void Check(RpcException? failure)
    {
        if (isPrompt && failure is { StatusCode: StatusCode.DeadlineExceeded })
        {
            fail("a call timed out, though every server responds immediately");
        }

        if (failure is not null and not { StatusCode: StatusCode.Unavailable or StatusCode.DeadlineExceeded }
            && !servers.ResponseFaults.HasSaid(failure.Status) && !EtcdErrors.RequestTooManyRequests.Is(failure))
        {
            fail($"a call ended with {failure.Status}, which its user can't interpret");
        }
    }

    private void Check(long lease, long before, LeaseKeepAliveResponse answer)
    {
        if (answer.ID != lease || answer.TTL <= before)
        {
            fail($"a renewal of lease {lease}, which had {before} s, returned {answer.ToText()}");
        }
    }
}
