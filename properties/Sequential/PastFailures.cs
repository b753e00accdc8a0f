using Vigil.Client;
using Vigil.Properties.Sequential.Targets;
using Xunit;

namespace Vigil.Properties.Sequential;

/// <summary>Shrunk cases that found a bug, and that the default seed doesn't generate.</summary>
public sealed class PastFailures
{
    [Fact]
    public void A_client_without_retries_logs_in_again_after_its_token_expires()
    {
        var test = new SequentialCase
        {
            Target = TargetKind.Client,
            Client = new VigilClientOptions { AttemptsMax = 1, User = "root", Password = "password" },
            Steps = [new Step.Snapshot(), new Step.Wait(Seconds: 400), new Step.Restart()],
        };

        Assert.Null(SequentialResult.Run(test, new SequentialResult()).Failure);
    }
}
