using Vigil.Api;
using Vigil.Client;

namespace Vigil.Sim.Suites;

/// <summary>Lets the token of a client expire between its calls.</summary>
internal static class TokenInterference
{
    /// <summary>Each token lasts for one call. That must cost the client no attempt, and no check of a watch.</summary>
    public static async Task ExpireAsync(InterferenceTest test)
    {
        var options = new VigilClientOptions { User = "user", Password = "password", AttemptsMax = 1 };
        await using var client = test.Connect(options);
        var (isFresh, reads) = (false, 0);
        test.Hook.Before = request =>
        {
            var isAccepted = isFresh || request is AuthenticateRequest;
            isFresh = request is AuthenticateRequest;
            if (!isAccepted)
            {
                throw EtcdErrors.InvalidAuthToken.ToException();
            }
        };
        test.Hook.After = request => reads += request is RangeRequest ? 1 : 0;

        await client.PutAsync("key", "", CancellationToken.None);
        var fromStart = ClientWatchOptions.For("key") with { StartRevision = 1 };
        await using var watch = client.WatchAsync(fromStart, CancellationToken.None).GetAsyncEnumerator();
        await watch.MoveNextAsync();
        await client.PutAsync("other", "", CancellationToken.None);
        var (earlier, checks) = (reads, 1 + test.Draw.Below("checks", 3));
        await test.World.Delay((checks + 0.5) * options.WatchCheckInterval);
        var served = reads - earlier;
        test.World.Check(served >= checks, $"Only {served} of {checks} checks of a watch were served.");
    }
}
