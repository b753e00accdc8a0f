using Google.Protobuf;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Time.Testing;
using Vigil.Api;
using Vigil.Server.Hosting;
using Vigil.Server.Hosting.Gateway;
using Vigil.Server.Hosting.Transport;
using Vigil.Server.Memory;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>The encoding of JSON responses must leave processors for heartbeats.</summary>
public sealed class JsonEncodingTests
{
    [Theory]
    [InlineData(100, false)]
    [InlineData(1_000_000, true)]
    public async Task Only_a_large_response_waits_for_a_free_processor(int valueBytes, bool shouldWait)
    {
        using var work = new BoundedWork();
        using var release = new ManualResetEventSlim();
        var occupants = Enumerable.Range(0, Environment.ProcessorCount)
            .Select(_ => work.DoAsync(() => release.Wait(Timeout.Infinite), CancellationToken.None)).ToList();
        var http = new DefaultHttpContext();
        var memory = new MemoryAccount(MemoryPlan.Unlimited, new FakeTimeProvider());
        using var transport = new HttpTransport(http, HttpTransport.JsonCopies, memory) { EncodingWork = work };
        var response = new PutResponse { PrevKv = new() { Value = ByteString.CopyFrom(new byte[valueBytes]) } };

        var writing = HttpAnswers.WriteAsync(http, response);
        var hasWaited = http.Response.ContentLength is null;
        release.Set();
        await Task.WhenAll([writing, .. occupants]);

        Assert.Equal(shouldWait, hasWaited);
        Assert.True(http.Response.ContentLength > valueBytes);
    }
}
