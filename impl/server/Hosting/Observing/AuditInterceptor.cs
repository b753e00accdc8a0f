using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Grpc.Health.V1;
using Vigil.Api;
using Vigil.Replica;
using Vigil.Server.Mapping;

namespace Vigil.Server.Hosting.Observing;

/// <summary>Writes a line to the audit log for each call that changes something or tries to. Thread-safe.</summary>
/// <remarks>Only used if there is an audit log, since it adds overhead to each call.</remarks>
internal sealed class AuditInterceptor(VigilMember host, AuditLog log, TimeProvider time) : Interceptor
{
    /// <summary>
    /// The maximum size of an unauthenticated, refused request in the log; of a larger one only the size is logged.
    /// </summary>
    private const int MaxStrangeBytes = 1000;

    private static readonly JsonWriterOptions Options =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>
    /// Limits the lines for unauthenticated, refused requests, which must not push other lines out of the log.
    /// </summary>
    private readonly LineRate _strange = new(time, maxLines: 10, TimeSpan.FromSeconds(1));

    /// <inheritdoc/>
    public override async Task<TResponse> UnaryServerHandler<TRequest, TResponse>(
        TRequest request, ServerCallContext context, UnaryServerMethod<TRequest, TResponse> continuation)
    {
        if (request is not IMessage message || Reads(message))
        {
            return await continuation(request, context);
        }

        var user = await FindUserAsync(context);
        try
        {
            var response = await continuation(request, context);
            await AddAsync(message, context, user, new Status(StatusCode.OK, ""), response as IMessage);
            return response;
        }
        catch (Exception e)
        {
            // A failed call may still have taken effect, for example after a time-out.
            var hasLeft = context.CancellationToken.IsCancellationRequested;
            var status = e is RpcException refusal ? refusal.Status
                : hasLeft ? new Status(StatusCode.Cancelled, "the client disconnected")
                : new Status(StatusCode.Unknown, e.GetType().Name);
            await AddAsync(message, context, user, status, response: null);
            throw;
        }
    }

    /// <summary>Whether a request only reads; unknown requests are treated as changes.</summary>
    private static bool Reads(IMessage request) => request switch
    {
        TxnRequest txn => txn.Reading() != TxnReading.None,
        AlarmRequest alarm => alarm.Action == AlarmRequest.Types.AlarmAction.Get,
        RangeRequest or LeaseTimeToLiveRequest or LeaseLeasesRequest or LeaderRequest => true,
        StatusRequest or HashRequest or HashKVRequest or DefragmentRequest or MemberListRequest => true,
        AuthStatusRequest or AuthUserGetRequest or AuthUserListRequest or AuthRoleGetRequest => true,
        AuthRoleListRequest or HealthCheckRequest => true,
        _ => false,
    };

    /// <summary>
    /// The user's name; null if unauthenticated, in which case the call is refused if it needs a user.
    /// </summary>
    private async ValueTask<string?> FindUserAsync(ServerCallContext context)
    {
        try
        {
            return (await host.Assembly.Member.Authenticator.FindAsync(context))?.User;
        }
        catch (RpcException)
        {
            return null;
        }
    }

    /// <summary>
    /// Whether a call that failed has certainly changed nothing. Without authentication, any other failure, such as a
    /// time-out, may belong to a change.
    /// </summary>
    private bool WasRefused(StatusCode code) => host.Assembly.Member.Auth.State.IsEnabled
        || code is StatusCode.InvalidArgument or StatusCode.Unauthenticated or StatusCode.PermissionDenied;

    private Task AddAsync(IMessage request, ServerCallContext context, string? user, Status status, IMessage? response)
    {
        var isStrange = user is null && response is null && WasRefused(status.StatusCode);
        var leftOut = isStrange ? _strange.Take() : 0;
        if (leftOut is null)
        {
            return Task.CompletedTask;
        }

        var line = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(line, Options))
        {
            json.WriteStartObject();
            json.WriteString("time", time.GetUtcNow().UtcDateTime);
            json.WriteString("user", user);
            json.WriteString("client", AddressOf(context));
            json.WriteString("method", context.Method[1..]);
            json.WritePropertyName("request");
            if (isStrange && request.CalculateSize() is var bytes and > MaxStrangeBytes)
            {
                json.WriteStartObject();
                json.WriteNumber("bytes", bytes);
                json.WriteEndObject();
            }
            else
            {
                AuditLine.Write(json, request);
            }

            if (response is TxnResponse txn)
            {
                json.WriteBoolean("succeeded", txn.Succeeded);
            }

            if (response?.Descriptor.FindFieldByName("header")?.Accessor.GetValue(response) is ResponseHeader header)
            {
                json.WriteNumber("revision", header.Revision);
            }

            json.WriteString("status", status.StatusCode.ToString());
            if (status.Detail.Length > 0)
            {
                json.WriteString("error", status.Detail);
            }

            if (leftOut > 0)
            {
                json.WriteNumber("left_out", leftOut.Value);
            }

            json.WriteEndObject();
        }

        line.Write("\n"u8);
        return log.AddAsync(line.WrittenMemory);
    }

    /// <summary>The client's address without gRPC's prefix for the address family.</summary>
    private static string AddressOf(ServerCallContext context) =>
        context.Peer.StartsWith("ipv", StringComparison.Ordinal) ? context.Peer[5..] : context.Peer;
}
