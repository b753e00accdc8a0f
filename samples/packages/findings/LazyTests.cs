using DotNext.Threading;
using Xunit;

namespace Vigil.Samples.Packages.Findings;

/// <summary>DotNext.Threading 6.12.2: if the first caller gives up, all others are canceled, too.</summary>
/// <remarks>
/// <para>
/// Cause, in AsyncLazy.cs of release 6.4.0: the factory starts with the first caller's token (line 92), and the other
/// callers wait for the same task (line 119). The documentation says that a canceled task is restarted, which is true
/// only for later callers. This behavior might be intended.
/// </para>
/// <para>
/// Proposed fix: retry in a waiting caller whose own token isn't canceled. Alternatively, cancel the factory only when
/// no caller is waiting.
/// </para>
/// </remarks>
public class LazyTests
{
    [Fact]
    public async Task A_canceled_caller_does_not_cancel_the_others()
    {
        var price = new AsyncLazy<int>(async stop =>
        {
            await Task.Delay(10, stop);
            return 3;
        });
        using var impatient = new CancellationTokenSource();
        var gaveUp = Task.Run(() => Record.ExceptionAsync(() => price.WithCancellation(impatient.Token)));
        var patient = Task.Run(() => price.WithCancellation(CancellationToken.None));
        await Task.Delay(5);
        await impatient.CancelAsync();
        await gaveUp;
        Assert.Equal(3, await patient);
    }
}
