using Vigil.Client;
using Xunit;

namespace Vigil.Tests.Impl.Client;

/// <summary>A progress request is repeated on a new stream until it has its own response.</summary>
public sealed class ProgressRequestsTests
{
    [Theory]
    [InlineData(0, true)]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public async Task Two_requests_are_repeated_as_one_unless_both_were_answered(int responses, bool isRepeated)
    {
        var requests = new ProgressRequests();
        var repeated = new List<long>();
        requests.SetTarget(static _ => Task.CompletedTask);
        await requests.RequestAsync(minRevision: 3);
        await requests.RequestAsync(minRevision: 7);
        for (var count = 0; count < responses; count++)
        {
            requests.OnResponse(isProgress: true);
        }

        requests.SetTarget(minRevision =>
        {
            repeated.Add(minRevision);
            return Task.CompletedTask;
        });
        await requests.RepeatAsync();

        Assert.Equal(isRepeated ? [7] : [], repeated);
    }
}
