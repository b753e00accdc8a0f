using Vigil.Sim.Cli;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Mutants;

/// <summary>A partial state search passes only at a limit that the command line or the scope has set.</summary>
[Trait("Category", "Slow")]
public sealed class ExhaustLimitTests
{
    private const string SmallHeap = "0x4000000";

    [Fact]
    public void A_search_passes_at_its_limit_of_states() =>
        Check("exhaust --scope watch-failover --states 1000", "increase --states", ExitCodes.Held);

    [Fact]
    [Trait("Category", "Long")]
    public void A_search_fails_if_it_runs_out_of_memory() =>
        Check("exhaust --scope watch-writes-large", "ran out of memory", ExitCodes.Diverged);

    private static void Check(string line, string limit, int expected)
    {
        var (code, output, _) = SimProcessRun.Of(line.Split(' '))
            .WithVariable("DOTNET_GCHeapHardLimit", SmallHeap).Run();

        Assert.Matches($"partial: .*{limit}", output);
        Assert.Equal(expected, code);
    }
}
