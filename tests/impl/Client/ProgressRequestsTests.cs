using Vigil.Api;
using Vigil.Client;
using Xunit;

namespace Vigil.Tests.Impl.Client;

/// <summary>A progress request is repeated on a new stream until a response has reached its revision.</summary>
public sealed class ProgressRequestsTests
{
    [Theory]
    [InlineData(2, 0)]
    [InlineData(3, 1)]
    [InlineData(7, 2)]
    public void A_response_answers_only_the_requests_whose_revision_it_has_reached(long revision, int answered)
    {
        var requests = new ProgressRequests();
        ProgressRequest[] all = [new(), new(), new()];
        Array.ForEach(all, requests.Add);
        all[0].Bound(3);
        all[1].Bound(7);

        Assert.Equal(answered, requests.Answer(new WatchResponse { Header = new() { Revision = revision } }));

        var repeated = new List<ProgressRequest>();
        requests.SetTarget(repeated.Add);
        Assert.Equal(all[answered..], repeated);
    }
}
