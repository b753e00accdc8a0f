using Grpc.Core;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Scenarios.Cluster;

/// <summary>Waits until conditions hold, with a time-out that allows for slow machines.</summary>
internal static class Deadline
{
    private static readonly TimeSpan Between = TimeSpan.FromMilliseconds(20);

    /// <summary>A token that cancels operations that take too long.</summary>
    public static CancellationToken Token => new CancellationTokenSource(Hang.Timeout).Token;

    /// <summary>Calls until the answer is not null, and again if the server is unavailable.</summary>
    public static async Task<T> UntilAsync<T>(string what, Func<Task<T?>> ask)
        where T : class
    {
        var deadline = Token;
        RpcException? last = null;
        while (!deadline.IsCancellationRequested)
        {
            try
            {
                if (await ask() is { } answer)
                {
                    return answer;
                }
            }
            catch (RpcException e)
            {
                last = e;
            }

            await Task.Delay(Between);
        }

        Assert.Fail($"In {Hang.Timeout.TotalSeconds} s it did not happen: {what}. {last?.Status}");
        throw new InvalidOperationException();
    }

    public static Task UntilAsync(string what, Func<Task<bool>> ask) =>
        UntilAsync(what, async () => await ask() ? "" : null);
}
