using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Vigil.Replica;

namespace Vigil.Server.Hosting.Observing;

/// <summary>Observes the start and end of all client calls, by gRPC and by JSON. Thread-safe.</summary>
internal sealed partial class CallWatch
{
    /// <summary>The buckets of durations in seconds. Source: <c>go-grpc-prometheus</c>, which etcd uses.</summary>
    private static readonly double[] Bounds = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

    /// <summary>The maximum number of log lines per minute: with a slow disk, every call is slow.</summary>
    private const int MaxLines = 10;

    private readonly TimeProvider _time;
    private readonly ILogger<CallWatch> _logger;
    private readonly LineRate _lines;

    /// <summary>The duration after which a call is logged as slow, unless it is long-lived by design.</summary>
    private readonly TimeSpan _slow;
    private readonly ConcurrentDictionary<string, MethodCalls> _methods = new(StringComparer.Ordinal);

    /// <summary>Null if call durations are not measured.</summary>
    private readonly Histogram<double>? _durations;
    private readonly Histogram<double> _requests;

    /// <param name="time">The host's clock.</param>
    /// <param name="meters">The host's meters.</param>
    /// <param name="options">The server's options.</param>
    /// <param name="logger">Logs slow calls.</param>
    public CallWatch(
        TimeProvider time, IMeterFactory meters, IOptions<VigilServerOptions> options, ILogger<CallWatch> logger)
    {
        (_time, _logger, _slow) = (time, logger, options.Value.Observing.SlowCall);
        _lines = new LineRate(time, MaxLines, TimeSpan.FromMinutes(1));
        var meter = Instruments.Of(meters);
        meter.CreateObservableCounter(
            "grpc_server_started_total", () => _methods.Values.Select(method => method.Started), null,
            "Calls started.");
        meter.CreateObservableCounter(
            "grpc_server_handled_total", () => _methods.Values.SelectMany(method => method.Handled), null,
            "Calls completed, by status code.");
        _requests = Instruments.AddDurations(
            meter, "etcd_server_request_duration_seconds", "How long reads and writes took, by type.", 0.001, 14);
        if (options.Value.Observing.HasCallDurations)
        {
            _durations = Instruments.AddDurations(
                meter, "grpc_server_handling_seconds", "How long calls took.", Bounds);
        }
    }

    /// <summary>Observes the calls of an endpoint.</summary>
    /// <param name="serve">Handles the calls.</param>
    /// <param name="method">The endpoint's method.</param>
    public RequestDelegate Around(RequestDelegate serve, IMethod method)
    {
        var calls = Of(method);
        return context => ServeAsync(context, serve, calls);
    }

    /// <summary>The statistics of a method.</summary>
    public MethodCalls Of(IMethod method) => _methods.GetOrAdd(method.FullName, _ => new MethodCalls(method));

    /// <summary>Starts to observe a call.</summary>
    /// <param name="calls">The statistics of its method.</param>
    /// <param name="context">The HTTP request.</param>
    /// <returns>The call, to pass to <see cref="End"/>.</returns>
    public WatchedCall Begin(MethodCalls calls, HttpContext context)
    {
        calls.Begin();
        return new WatchedCall(
            calls, context, _time.GetTimestamp(), Tracing.BeginCall(calls, context.Request.Headers));
    }

    /// <summary>Records the end of a call.</summary>
    public void End(WatchedCall call, StatusCode status)
    {
        var calls = call.Method;
        calls.End(status);
        var duration = _time.GetElapsedTime(call.Begin);
        _durations?.Record(duration.TotalSeconds, calls.Labels);
        if (calls.RequestType is { } type)
        {
            _requests.Record(
                duration.TotalSeconds, new("type", type), new("success", status == StatusCode.OK ? "true" : "false"));
        }

        if (calls.IsPrompt && duration > _slow && _lines.Take() is { } leftOut)
        {
            var more = leftOut == 0 ? "" : $" ({leftOut} earlier messages suppressed)";
            WasSlow(calls.Name, duration.TotalMilliseconds, call.Client, status, more);
        }

        if (call.Activity is { } activity)
        {
            activity.SetTag("rpc.grpc.status_code", (int)status);
            activity.SetStatus(status == StatusCode.OK ? ActivityStatusCode.Unset : ActivityStatusCode.Error);
            activity.Dispose();
        }
    }

    private async Task ServeAsync(HttpContext context, RequestDelegate serve, MethodCalls calls)
    {
        var call = Begin(calls, context);
        try
        {
            await serve(context);
        }
        finally
        {
            End(call, StatusOf(context));
        }
    }

    /// <summary>The status of a call; Cancelled if the client disconnected before it was answered.</summary>
    private static StatusCode StatusOf(HttpContext context)
    {
        var status = GrpcStatus.Read(context)?.StatusCode;
        return status is null or StatusCode.OK && context.RequestAborted.IsCancellationRequested
            ? StatusCode.Cancelled
            : status ?? StatusCode.Unknown;
    }

    [LoggerMessage(
        1, LogLevel.Warning, "A call to {Method} took {Milliseconds:F0} ms (client: {Client}, status: {Status}){More}")]
    private partial void WasSlow(string method, double milliseconds, string client, StatusCode status, string more);
}
