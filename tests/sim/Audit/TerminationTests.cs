using Vigil.Sim.Cli;
using Xunit;

namespace Vigil.Tests.Sim.Audit;

/// <summary>Commands that clean up processes and file systems get enough time after a termination signal.</summary>
public sealed class TerminationTests
{
    [Theory]
    [InlineData("audit", true)]
    [InlineData("audit replay x", true)]
    [InlineData("audit shrink x", true)]
    [InlineData("score", true)]
    [InlineData("replay x", false)]
    [InlineData("run", false)]
    public void Commands_that_clean_up_have_a_long_termination_time_out(string line, bool isLong)
    {
        var command = SimCommand.Create().Parse(line).CommandResult.Command;
        Assert.Equal(isLong, SimCommand.TerminationTimeout(command) > TimeSpan.FromMinutes(1));
    }
}
