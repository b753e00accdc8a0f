using Grpc.Core;
using Grpc.Core.Testing;
using Microsoft.Extensions.Time.Testing;
using Vigil.Server.Hosting;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>A write that fails because the deadline has completed the response is no failure of the service.</summary>
public sealed class DeadlineTests
{
    [Theory]
    [InlineData(0, typeof(RpcException))]
    [InlineData(1, typeof(InvalidOperationException))]
    public async Task A_failed_write_is_an_ordinary_end_only_after_the_deadline(int secondsLeft, Type expected)
    {
        var time = new FakeTimeProvider();
        var deadline = time.GetUtcNow().UtcDateTime.AddSeconds(secondsLeft);
        var context = TestServerCallContext.Create(
            "method", null, deadline, [], CancellationToken.None, "client", null, null, null, null, null);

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
