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
/// No public API clears the mark or disables the reuse, so this filter uses reflection. The host doesn't start if
/// Kestrel lacks the expected fields.
/// </para>
/// </remarks>
internal sealed class ReusedStreams : IStartupFilter
{
    private const BindingFlags Private = BindingFlags.Instance | BindingFlags.NonPublic;
    private const string StreamTypeName = "Microsoft.AspNetCore.Server.Kestrel.Core.Internal.Http2.Http2Stream";

    private static readonly object BoxedFalse = false;
    private static readonly Lazy<(FieldInfo Output, FieldInfo IsScheduled)> Fields =
        new(static () => FindFields(typeof(KestrelServerOptions).Assembly.GetType(StreamTypeName)));

    /// <inheritdoc/>
    /// <exception cref="StartException">Kestrel lacks one of the fields.</exception>
    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
    {
        _ = Fields.Value;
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
        var (outputField, isScheduled) = Fields.Value;
        var stream = request.Get<IHttpResetFeature>();
        if (outputField.DeclaringType?.IsInstanceOfType(stream) == true && outputField.GetValue(stream) is { } output)
        {
            isScheduled.SetValue(output, BoxedFalse);
        }
    }

    /// <summary>Finds the output of a stream, and the mark in that output.</summary>
    /// <exception cref="StartException">The type or one of the fields is missing.</exception>
    internal static (FieldInfo Output, FieldInfo IsScheduled) FindFields(Type? streamType)
    {
        var output = streamType?.GetField("_http2Output", Private) ?? throw Missing($"{StreamTypeName}._http2Output");
        return output.FieldType.GetField("_isScheduled", Private) is { } mark && mark.FieldType == typeof(bool)
            ? (output, mark)
            : throw Missing($"{output.FieldType.FullName}._isScheduled");

        static StartException Missing(string field) => new(
            $"this version of ASP.NET Core lacks the field {field}, which Vigil needs to prevent lost HTTP/2 responses:"
            + " upgrade Vigil, or use an earlier version of ASP.NET Core");
    }
}
