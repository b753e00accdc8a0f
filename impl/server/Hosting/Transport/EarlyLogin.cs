using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using Vigil.Api;
using Vigil.Server.Hosting.Gateway;

namespace Vigil.Server.Hosting.Transport;

/// <summary>Rejects a large request without a valid login before its body is received.</summary>
/// <remarks>The services check every request again, so this check leaves all doubtful cases to them.</remarks>
internal sealed class EarlyLogin(VigilMember host, IOptions<VigilServerOptions> options)
{
    private static readonly string[] TokenHeaders = ["token", "authorization"];

    /// <summary>The audit log records rejected requests, so it needs their bodies.</summary>
    private readonly bool _isAudited = options.Value.Observing.AuditLog is not null;

    /// <summary>Checks the credentials in the headers of a call.</summary>
    /// <exception cref="RpcException">The method needs a user, and the caller has none.</exception>
    public async ValueTask AdmitAsync(HttpContext http, IMethod method, bool isJson)
    {
        var member = host.Assembly.Member;
        var isClaim = method.ServiceName is "v3lockpb.Lock" or "v3electionpb.Election";
        var needsUser = isClaim || method is { ServiceName: "etcdserverpb.KV" }
            or { ServiceName: "etcdserverpb.Auth", Name: not ("Authenticate" or "AuthStatus") };
        if (!needsUser || _isAudited || member.Auth is not { State.IsEnabled: true, IsBehind: false }
            || member.Cluster.Status is { Leader: 0 } or { IsLearner: true }
            || http.Features.Get<VerifiedClient>() is { CommonName: not null })
        {
            return;
        }

        var call = new HttpCall(http, method.FullName, isJson ? null : ReadTokens(http.Request.Headers));
        try
        {
            if (await member.Authenticator.FindAsync(call) is null)
            {
                // Another member may already have disabled authentication.
                await member.Cluster.ConfirmReadAsync(http.RequestAborted);
                if (member.Auth.State.IsEnabled)
                {
                    throw EtcdErrors.UserEmpty.ToException();
                }
            }
        }
        catch (RpcException rejection) when (isClaim)
        {
            // etcd's locks and elections keep the text of an error, but not its code.
            throw new RpcException(new Status(StatusCode.Unknown, rejection.Status.Detail));
        }
    }

    private static Metadata ReadTokens(IHeaderDictionary headers)
    {
        var metadata = new Metadata();
        foreach (var name in TokenHeaders)
        {
            if (headers[name] is [{ } token, ..])
            {
                metadata.Add(name, token);
            }
        }

        return metadata;
    }
}
