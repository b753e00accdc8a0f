using Grpc.Core;
using Vigil.Api;
using Vigil.Sim.Engine;
using LongTimers = Vigil.Seams.LongTimers;

namespace Vigil.Sim.Suites;

/// <summary>Makes calls to members on behalf of a user, with a token and a time limit.</summary>
internal sealed class AuthCaller(string user, SimNetwork network, SimProcess process)
{
    /// <summary>Longer than an election plus a request's own timeout.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    public string User => user;

    /// <summary>The process that makes the calls.</summary>
    public SimProcess Process { get; set; } = process;

    /// <summary>The user's token; null for none.</summary>
    public string? Token { get; set; }

    /// <summary>Calls a member.</summary>
    /// <returns>The error; null when the call succeeded.</returns>
    public async Task<RpcException?> CallAsync(string member, Func<CallInvoker, CallOptions, Task> send)
    {
        using var late = LongTimers.CancelAfter(Timeout, Process.Clock);
        var headers = new Metadata();
        if (Token is not null)
        {
            headers.Add("token", Token);
        }

        try
        {
            await send(network.Connect(Process, member), new CallOptions(headers, cancellationToken: late.Token));
            return null;
        }
        catch (RpcException e)
        {
            return e;
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            return new RpcException(new Status(StatusCode.Unavailable, e.Message));
        }
    }

    /// <summary>Logs in and stores the token.</summary>
    /// <returns>The error; null when a token was received.</returns>
    public async Task<RpcException?> LoginAsync(string member, string password)
    {
        Token = null;
        return await CallAsync(member, async (server, options) =>
        {
            var request = new AuthenticateRequest { Name = user, Password = password };
            Token = (await new Api.Auth.AuthClient(server).AuthenticateAsync(request, options)).Token;
        });
    }

    /// <summary>Whether a failure leaves the outcome of the request unknown.</summary>
    public static bool HasUnknownOutcome(RpcException failure) =>
        failure.StatusCode is StatusCode.Unavailable or StatusCode.Cancelled or StatusCode.DeadlineExceeded
        || BrokenConnection.Ended(failure) || Says(failure, EtcdErrors.RequestTooManyRequests);

    /// <summary>Whether a failure concerns the token rather than the request.</summary>
    public static bool IsAboutToken(RpcException failure) =>
        Says(failure, EtcdErrors.InvalidAuthToken) || Says(failure, EtcdErrors.AuthOldRevision)
        || Says(failure, EtcdErrors.UserEmpty);

    /// <summary>Whether a failure is the given etcd error; for a watch it is in the cancel reason.</summary>
    public static bool Says(RpcException failure, EtcdError error) =>
        failure.Status.Detail.EndsWith(error.Message, StringComparison.Ordinal);
}
