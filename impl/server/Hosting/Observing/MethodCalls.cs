using System.Diagnostics.Metrics;
using Grpc.Core;

namespace Vigil.Server.Hosting.Observing;

/// <summary>Counts the calls of a method and their status codes. Thread-safe.</summary>
internal sealed class MethodCalls(IMethod method)
{
    /// <summary>gRPC's status codes by number, with their names in Go.</summary>
    private static readonly string[] Codes =
    [
        "OK", "Canceled", "Unknown", "InvalidArgument", "DeadlineExceeded", "NotFound", "AlreadyExists",
        "PermissionDenied", "ResourceExhausted", "FailedPrecondition", "Aborted", "OutOfRange", "Unimplemented",
        "Internal", "Unavailable", "DataLoss", "Unauthenticated",
    ];

    private readonly long[] _handled = new long[Codes.Length];
    private long _started;

    /// <summary>The method's full name, such as <c>/etcdserverpb.KV/Put</c>.</summary>
    public string Name => method.FullName;

    /// <summary>Whether the method normally answers at once: it is no stream and does not wait for a lock.</summary>
    public bool IsPrompt { get; } = method.Type == MethodType.Unary && !OpenStreams.IsOf(method.FullName);

    /// <summary>etcd's name for a request that reads the keys or goes through the log; null for other calls.</summary>
    public string? RequestType { get; } = (method.ServiceName, method.Name) switch
    {
        ("etcdserverpb.KV", "Compact") => "Compaction",
        ("etcdserverpb.KV", not "RangeStream") or (_, "LeaseGrant" or "LeaseRevoke" or "Alarm") => method.Name,
        ("etcdserverpb.Auth", var name) => name.StartsWith("Auth", StringComparison.Ordinal) ? name : $"Auth{name}",
        _ => null,
    };

    /// <summary>Labels with type, service and method.</summary>
    public KeyValuePair<string, object?>[] Labels { get; } =
    [
        new("grpc_type", method.Type switch
        {
            MethodType.Unary => "unary",
            MethodType.ClientStreaming => "client_stream",
            MethodType.ServerStreaming => "server_stream",
            _ => "bidi_stream",
        }),
        new("grpc_service", method.ServiceName),
        new("grpc_method", method.Name),
    ];

    /// <summary>The same labels for traces, with OpenTelemetry's names.</summary>
    public KeyValuePair<string, object?>[] TraceTags { get; } =
        [new("rpc.system", "grpc"), new("rpc.service", method.ServiceName), new("rpc.method", method.Name)];

    /// <summary>The number of started calls.</summary>
    public Measurement<long> Started => new(Interlocked.Read(ref _started), Labels);

    /// <summary>
    /// The number of ended calls by status code, including zeros, so that alerts have a value before the first error.
    /// </summary>
    public IEnumerable<Measurement<long>> Handled => Codes.Select((code, i) => new Measurement<long>(
        Interlocked.Read(ref _handled[i]), [.. Labels, new KeyValuePair<string, object?>("grpc_code", code)]));

    /// <summary>Counts the start of a call.</summary>
    public void Begin() => Interlocked.Increment(ref _started);

    /// <summary>Counts the end of a call.</summary>
    public void End(StatusCode status) =>
        Interlocked.Increment(ref _handled[(int)status is var code && code < Codes.Length && code >= 0
            ? code
            : (int)StatusCode.Unknown]);
}
