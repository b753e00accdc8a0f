using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Vigil.Server.Hosting.Gateway;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>The HTTP status of each error of the JSON gateway.</summary>
public sealed class JsonAnswersTests
{
    /// <summary>Source: grpc-gateway 2, <c>HTTPStatusFromCode</c>, which etcd uses since 3.6.</summary>
    [Theory]
    [InlineData(StatusCode.Cancelled, 499)]
    [InlineData(StatusCode.Unknown, 500)]
    [InlineData(StatusCode.InvalidArgument, 400)]
    [InlineData(StatusCode.DeadlineExceeded, 504)]
    [InlineData(StatusCode.NotFound, 404)]
    [InlineData(StatusCode.AlreadyExists, 409)]
    [InlineData(StatusCode.PermissionDenied, 403)]
    [InlineData(StatusCode.Unauthenticated, 401)]
    [InlineData(StatusCode.ResourceExhausted, 429)]
    [InlineData(StatusCode.FailedPrecondition, 400)]
    [InlineData(StatusCode.Aborted, 409)]
    [InlineData(StatusCode.OutOfRange, 400)]
    [InlineData(StatusCode.Unimplemented, 501)]
    [InlineData(StatusCode.Internal, 500)]
    [InlineData(StatusCode.Unavailable, 503)]
    [InlineData(StatusCode.DataLoss, 500)]
    public async Task Errors_have_the_HTTP_status_of_etcd(StatusCode code, int status)
    {
        var http = new DefaultHttpContext();
        await HttpAnswers.WriteAsync(http, new Status(code, "no"));
        Assert.Equal(status, http.Response.StatusCode);
    }
}
