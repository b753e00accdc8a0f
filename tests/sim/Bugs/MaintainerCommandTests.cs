using Vigil.Sim.Cli;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Bugs;

[Trait("Category", "Slow")]
public sealed class MaintainerCommandTests
{
    [Fact]
    public void The_list_of_etcd_bugs_names_their_seeded_bugs()
    {
        var (code, output, errors) = SimProcessRun.Run("etcd-bugs", "--list");
        Assert.True(code == ExitCodes.Held, errors);
        Assert.Contains("**5224: ", output, StringComparison.Ordinal);
        Assert.Contains("LastKeyOfRange", output, StringComparison.Ordinal);
    }

    [Fact]
    public void A_comparison_has_a_row_for_each_program_with_found_and_missed_bugs()
    {
        var (code, output, errors) = SimProcessRun.Run("compare", "--seeds", "1", "-n", "5");
        Assert.True(code == ExitCodes.Held, errors);
        var rows = output.Split('\n').Select(line => line.Split('|', StringSplitOptions.TrimEntries))
            .Where(cells => cells.Length > 1).Skip(2).ToList();
        Assert.Equal(ProgramList.All.Select(program => program.Name), rows.Select(cells => cells[1]));
        var results = rows.SelectMany(cells => cells[2..^1]).ToList();
        Assert.Contains(results, result => result is "1" or "2" or "3" or "4" or "5");
        Assert.Contains(results, result => !int.TryParse(result, out _));
    }
}
