using Grpc.Core;
using Vigil.Api;
using Xunit;

namespace Vigil.Tests.Impl.Client;

/// <summary>
/// Which failures of a call count as a broken connection, given the statuses that .NET's transport reports.
/// </summary>
public sealed class SilentServerTests
{
    private static readonly HttpRequestException Silent =
        new(HttpRequestError.HttpProtocolError, "The HTTP/2 server didn't respond to a ping request.");

    [Fact]
    public void A_missing_ping_answer_is_reported_as_Unavailable()
    {
        var failure = new RpcException(new Status(StatusCode.Internal, "no pings", Silent));
        Assert.True(BrokenConnection.Ended(failure));
        var shown = BrokenConnection.ToUnavailable(failure);
        Assert.Equal((StatusCode.Unavailable, "no pings"), (shown.StatusCode, shown.Status.Detail));
        Assert.Same(Silent, shown.Status.DebugException);
    }

    [Fact]
    public void A_failed_write_without_a_status_is_reported_as_Unavailable()
    {
        Assert.True(BrokenConnection.Ended(new IOException("reset")));
        Assert.Equal("reset", BrokenConnection.ToUnavailable(new IOException("reset")).Status.Detail);
    }

    [Theory]
    [InlineData(StatusCode.Internal)]
    [InlineData(StatusCode.Unknown)]
    [InlineData(StatusCode.ResourceExhausted)]
    [InlineData(StatusCode.InvalidArgument)]
    public void A_status_sent_by_the_server_is_not_a_broken_connection(StatusCode code) =>
        Assert.False(BrokenConnection.Ended(new RpcException(new Status(code, "answered"))));
}
