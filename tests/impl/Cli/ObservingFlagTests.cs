using System.Threading.Channels;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;
using Vigil.Cli;
using Vigil.Client.Hosting;
using Vigil.Server.Hosting;
using Vigil.Sim.Audit;
using Vigil.Tests.Impl.Server;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Cli;

/// <summary>The flags for metrics, logs and traces, and a collector that receives the traces.</summary>
[Trait("Category", "Slow")]
public sealed class ObservingFlagTests
{
    [Fact]
    public void The_observability_flags_of_etcd_set_the_same_options()
    {
        var (options, warnings) = ServeReading.Of(
            "--metrics=extensive --experimental-warning-apply-duration=1s --warning-unary-request-duration 0"
            + " --audit-log=stdout --audit-log-max-bytes 5 --audit-log-max-files=0");
        Assert.Empty(warnings);
        Assert.Equal(
            new ObservingOptions
            {
                HasCallDurations = true,
                SlowApply = TimeSpan.FromSeconds(1),
                SlowCall = TimeSpan.Zero,
                AuditLog = "stdout",
                AuditLogBytesMax = 5,
                AuditLogFilesMax = 0,
            },
            options.Observing);
        Assert.Equal(new ObservingOptions(), ServeReading.Of("").Options.Observing);
    }

    [Theory]
    [InlineData("--metrics=all")]
    [InlineData("--audit-log=")]
    [InlineData("--audit-log=a --audit-log-max-files=-1")]
    [InlineData("--warning-apply-duration=soon")]
    [InlineData("--enable-distributed-tracing --distributed-tracing-sampling-rate=1000001")]
    [InlineData("--enable-distributed-tracing --distributed-tracing-address=ftp://a")]
    public void Invalid_observability_flags_are_refused(string line) =>
        Assert.Throws<CliException>(() => ServeReading.TracesOf(line));

    [Fact]
    public void Traces_are_exported_only_if_enabled()
    {
        Assert.Null(ServeReading.TracesOf("--distributed-tracing-address=10.0.0.9:4317"));
        Assert.Equal(
            new TraceExport(new Uri("http://10.0.0.9:4317"), "etcd", "a", 1000),
            ServeReading.TracesOf(
                "--experimental-enable-distributed-tracing --distributed-tracing-address=10.0.0.9:4317"
                + " --distributed-tracing-instance-id=a --distributed-tracing-sampling-rate=1000"));
    }

    /// <summary>Also when everything is logged, where ASP.NET Core creates an activity for each request.</summary>
    [Theory]
    [InlineData(LogLevel.None)]
    [InlineData(LogLevel.Debug)]
    public async Task An_OpenTelemetry_collector_receives_the_trace_of_a_put(LogLevel level)
    {
        using var log = new LogLines();
        using var timeout = new CancellationTokenSource(Hang.Timeout);
        var url = $"http://127.0.0.1:{Ports.Next()}";
        var exports = Channel.CreateUnbounded<byte[]>();
        await using var collector = await CollectAsync(url, exports.Writer);
        var options = new VigilServerOptions
        {
            InMemory = true,
            ListenClientUrls = ["http://127.0.0.1:0"],
            Logging = logging => logging.SetMinimumLevel(level).AddProvider(log),
        };
        using (new TraceExport(new Uri(url), "etcd-of-a-test", "one", TraceExport.Million).Begin())
        {
            // A span ends after its response is sent, so the host must stop before the exporter is flushed.
            await using var host = await VigilHost.StartAsync(options, timeout.Token);
            await using var client = VigilChannel.Connect(host.Urls[0]);
            await client.PutAsync("greeting", "hello", timeout.Token);
        }

        // The exporter also sends the spans of other tests in this process, so any batch can contain the put.
        exports.Writer.Complete();
        var batches = await exports.Reader.ReadAllAsync(timeout.Token).ToListAsync(timeout.Token);
        var export = string.Concat(batches.Select(System.Text.Encoding.Latin1.GetString));
        Assert.Contains("etcd-of-a-test", export, StringComparison.Ordinal);
        Assert.Contains("etcdserverpb.KV/Put", export, StringComparison.Ordinal);
        Assert.DoesNotContain("greeting", export, StringComparison.Ordinal);
    }

    /// <summary>Accepts OpenTelemetry's export requests, and answers each with an empty message.</summary>
    private static async Task<WebApplication> CollectAsync(string url, ChannelWriter<byte[]> exports)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls(url).ConfigureKestrel(kestrel =>
            kestrel.ConfigureEndpointDefaults(static endpoint => endpoint.Protocols = HttpProtocols.Http2));
        var app = builder.Build();
        app.Run(async context =>
        {
            using var body = new MemoryStream();
            await context.Request.Body.CopyToAsync(body, context.RequestAborted);
            context.Response.ContentType = "application/grpc";
            context.Response.DeclareTrailer("grpc-status");
            await context.Response.Body.WriteAsync(new byte[5], context.RequestAborted);
            context.Response.AppendTrailer("grpc-status", "0");
            exports.TryWrite(body.ToArray());
        });
        await app.StartAsync();
        return app;
    }
}
