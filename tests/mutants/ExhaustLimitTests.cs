using Vigil.Sim.Cli;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Mutants;

/// <summary>A partial state search passes only at a limit that the command line or the scope has set.</summary>
[Trait("Category", "Slow")]
public sealed class ExhaustLimitTests
{
    private const string SmallHeap = "0x4000000";

    [Theory]
    [InlineData("exhaust --scope watch-failover --states 1000", "increase --states", ExitCodes.Held)]
    public void The_exit_code_depends_on_the_limit(string line, string limit, int expected)
    {
        var (code, output, _) = SimProcessRun.Of(line.Split(' '))
            .WithVariable("DOTNET_GCHeapHardLimit", SmallHeap).Run();

        Assert.Matches($"partial: .*{limit}", output);
        Assert.Equal(expected, code);
    }

    [Theory]
    [InlineData("exhaust --scope watch-writes-large", "ran out of memory", ExitCodes.Diverged)]
    [Trait("Category", "Long")]
    public void A_search_that_fills_its_heap_has_its_own_exit_code(string line, string limit, int expected) =>
        The_exit_code_depends_on_the_limit(line, limit, expected);
}
