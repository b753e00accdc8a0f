using System.Reflection;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Vigil.Server.Hosting.Http2;

/// <summary>Keeps Kestrel from losing a response on an HTTP/2 stream that it has reused.</summary>
/// <remarks>
/// <para>
/// A window update can schedule a stream for writing just after its response is complete. Kestrel then removes the
/// stream from its queue, but leaves it marked as scheduled. The next request that reuses the stream is never
/// scheduled, so its client receives nothing. See https://github.com/dotnet/aspnetcore/issues/53736.
/// </para>
/// <para>
/// No public API clears the mark or disables the reuse, so this filter uses reflection. The filter does nothing if
/// Kestrel doesn't have the expected fields.
/// </para>
/// </remarks>
internal sealed class ReusedStreams : IStartupFilter
{
    private const BindingFlags Private = BindingFlags.Instance | BindingFlags.NonPublic;

    private static readonly Type? StreamType = typeof(KestrelServerOptions).Assembly.GetType(
        "Microsoft.AspNetCore.Server.Kestrel.Core.Internal.Http2.Http2Stream");

    private static readonly FieldInfo? OutputField = StreamType?.GetField("_http2Output", Private);
    private static readonly FieldInfo? IsScheduledField = OutputField?.FieldType.GetField("_isScheduled", Private);
    private static readonly object BoxedFalse = false;

    /// <inheritdoc/>
    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
    {
        app.Use(static serve => context =>
        {
            ClearMark(context.Features);
            return serve(context);
        });
        next(app);
    };

    /// <summary>Clears the mark of a request's stream. Call it before the request is served.</summary>
    /// <remarks>
    /// The request has not written anything yet, so it has no write to lose. If the stream is still in the queue, it
    /// may be queued twice. Kestrel skips an entry of a completed stream.
    /// </remarks>
    public static void ClearMark(IFeatureCollection request)
    {
        var stream = request.Get<IHttpResetFeature>();
        if (IsScheduledField?.FieldType == typeof(bool)
            && StreamType?.IsInstanceOfType(stream) == true
            && OutputField?.GetValue(stream) is { } output)
        {
            IsScheduledField.SetValue(output, BoxedFalse);
        }
    }
}
