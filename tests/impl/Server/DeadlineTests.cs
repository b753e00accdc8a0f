using Grpc.Core;
using Grpc.Core.Testing;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Time.Testing;
using Vigil.Server.Hosting;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>A write that fails because of a deadline or a cancellation is no failure of the service.</summary>
public sealed class DeadlineTests
{
    [Theory]
    [InlineData(0, false, typeof(RpcException))]
    [InlineData(1, true, typeof(RpcException))]
    [InlineData(1, false, typeof(InvalidOperationException))]
    public async Task A_failed_write_is_an_ordinary_end_only_if_the_call_has_ended(
        int secondsLeft, bool isAborted, Type expected)
    {
        var time = new FakeTimeProvider();
        var deadline = time.GetUtcNow().UtcDateTime.AddSeconds(secondsLeft);
        var context = TestServerCallContext.Create(
            "method", null, deadline, [], CancellationToken.None, "client", null, null, null, null, null);
        context.UserState["__HttpContext"] = new DefaultHttpContext { RequestAborted = new(isAborted) };

        await Assert.ThrowsAsync(expected, () => new LastWrites(time).ServerStreamingServerHandler(
            "request", new CompletedResponse(), context, static (_, responses, _) => responses.WriteAsync("event")));
    }

    private sealed class CompletedResponse : IServerStreamWriter<string>
    {
        public WriteOptions? WriteOptions { get; set; }

        public Task WriteAsync(string message) =>
            Task.FromException(new InvalidOperationException("Writing is not allowed after writer was completed."));
    }
}
