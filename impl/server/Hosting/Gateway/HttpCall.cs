using Grpc.Core;
using Microsoft.AspNetCore.Http;

namespace Vigil.Server.Hosting.Gateway;

/// <summary>The call context that a service gets for a JSON request.</summary>
/// <remarks>
/// The metadata contains the header <c>Authorization</c>, also as <c>token</c>, and all headers that start with
/// <c>Grpc-Metadata-</c>, without that prefix.
/// </remarks>
/// <param name="http">The request.</param>
/// <param name="method">The full name of the called method.</param>
/// <param name="metadata">Replaces that metadata; null to read it from the headers.</param>
internal sealed class HttpCall(HttpContext http, string method, Metadata? metadata = null) : ServerCallContext
{
    private const string MetadataPrefix = "Grpc-Metadata-";

    public HttpContext Http => http;

    protected override string MethodCore => method;

    protected override string HostCore => http.Request.Host.Value ?? "";

    protected override string PeerCore => $"{http.Connection.RemoteIpAddress}:{http.Connection.RemotePort}";

    protected override DateTime DeadlineCore => DateTime.MaxValue;

    protected override Metadata RequestHeadersCore { get; } = metadata ?? Read(http.Request.Headers);

    protected override CancellationToken CancellationTokenCore => http.RequestAborted;

    protected override Metadata ResponseTrailersCore { get; } = [];

    protected override Status StatusCore { get; set; }

    protected override WriteOptions? WriteOptionsCore { get; set; }

    protected override AuthContext AuthContextCore { get; } = new(null, []);

    protected override ContextPropagationToken CreatePropagationTokenCore(ContextPropagationOptions? options) =>
        throw new NotSupportedException("Call propagation is not supported.");

    protected override Task WriteResponseHeadersAsyncCore(Metadata responseHeaders) => Task.CompletedTask;

    private static Metadata Read(IHeaderDictionary headers)
    {
        var metadata = new Metadata();
        if (headers.Authorization is [{ Length: > 0 } token, ..])
        {
            metadata.Add("authorization", token);
            metadata.Add("token", token);
        }

        foreach (var (name, values) in headers)
        {
            if (name.StartsWith(MetadataPrefix, StringComparison.OrdinalIgnoreCase)
                && name[MetadataPrefix.Length..] is var key
                && RequestMetadata.IsKey(key) && !RequestMetadata.IsBinary(key))
            {
                metadata.Add(key, values.ToString());
            }
        }

        return metadata;
    }
}
