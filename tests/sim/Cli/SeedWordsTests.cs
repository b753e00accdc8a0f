using Vigil.Sim.Cli;
using Xunit;

namespace Vigil.Tests.Sim.Cli;

/// <summary>The qualifiers of a seed become the options of <c>replay</c>.</summary>
public sealed class SeedWordsTests
{
    [Theory]
    [InlineData("replay --seed 0x3 --mutant A", "replay --seed 0x3 --mutant A")]
    [InlineData("replay --seed=0x3:suite=Server:from=0x1", "replay --seed 0x3 --suite Server --from 0x1")]
    [InlineData("replay --seed 0x3:members=3+5:slowly", "replay --seed 0x3 --members 3 5 --slowly")]
    [InlineData("replay --seed 0x3:mutant=A --bug=B", "replay --seed 0x3 --bug=B")]
    [InlineData("replay --seed 0x1:test=T:VIGIL_X=2/4:mutant=A", "replay --seed 0x1:test=T:VIGIL_X=2/4 --mutant A")]
    [InlineData("replay --seed", "replay --seed")]
    [InlineData("run --seed 0x3:suite=Server", "run --seed 0x3:suite=Server")]
    public void A_seed_adds_the_options_that_the_line_lacks(string line, string expanded) =>
        Assert.Equal(expanded.Split(' '), SeedWords.Expand(line.Split(' ')));
}
