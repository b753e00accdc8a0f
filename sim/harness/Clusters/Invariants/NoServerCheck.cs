using Grpc.Core;
using Vigil.Api;
using Vigil.Client;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>
/// Checks a client while every server refuses connections: it must make all permitted attempts with the configured
/// pauses, and then report that no server is available.
/// </summary>
internal sealed class NoServerCheck(
    VigilClient client, VigilClientOptions options, Pacing pacing, SimProcess process, Action<string> fail)
{
    /// <summary>Long enough for several renewals to fail with all their attempts.</summary>
    private static readonly TimeSpan Kept = TimeSpan.FromMilliseconds(100);

    /// <summary>Makes calls that must fail. Nothing else may be using the client.</summary>
    public async Task TryAsync()
    {
        var (get, put) = (new RangeRequest(), new PutRequest());
        await FailAsync("read", client.GetAsync(get, default));
        await FailAsync("write", client.PutAsync(put, default));
        if (pacing.CountOf(get) != options.AttemptsMax || pacing.CountOf(put) != options.AttemptsMax)
        {
            fail(
                $"no server accepted a connection; a read was tried {pacing.CountOf(get)} times and a write "
                + $"{pacing.CountOf(put)} times of {options.AttemptsMax}");
        }

        var first = pacing.RenewalStreams;
        await FailAsync("renewal", client.KeepLeaseAliveOnceAsync(1, default));
        pacing.CheckRenewalRetries(first, isGivenUp: true);
        first = pacing.RenewalStreams;
        await KeepAsync();
        pacing.CheckKeepAliveRetries(first);
    }

    private async Task FailAsync(string what, Task call)
    {
        try
        {
            await call;
            fail($"a {what} got a response, but there is no server");
        }
        catch (RpcException failure)
        {
            if (failure.StatusCode != StatusCode.Unavailable)
            {
                fail($"a {what} found no server, and ended with {failure.Status}");
            }
        }
    }

    private async Task KeepAsync()
    {
        using var enough = new CancellationTokenSource(Kept, process.Clock);
        try
        {
            await foreach (var renewal in client.KeepLeaseAliveAsync(1, enough.Token))
            {
                fail($"a lease was renewed, but there is no server: {renewal.ToText()}");
            }
        }
        catch (OperationCanceledException) when (enough.IsCancellationRequested)
        {
            // The expected end.
        }
    }
}
