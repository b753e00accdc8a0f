using Vigil.Sim.Cli;
using Vigil.Sim.Sweeps;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Cli;

/// <summary>
/// An option of the simulator either has an effect or is refused with the reason, and a wrong command line never exits
/// with the code for a broken law.
/// </summary>
[Trait("Category", "Slow")]
public sealed class SimCommandTests
{
    [Theory]
    [InlineData("run --races", "--races applies only to your own tests")]
    [InlineData("run --filter Foo -n 20", "--filter applies only to your own tests")]
    [InlineData("run --exhaust", "--exhaust applies only to your own tests")]
    [InlineData("run --faults http", "--faults applies only to your own tests")]
    [InlineData("run --schedule f.json", "--schedule applies only to your own tests")]
    [InlineData("run a.dll --members 3", "--members is for Vigil's own simulation")]
    [InlineData("run a.dll --mutant RepeatAfterSync", "--mutant is for Vigil's own simulation")]
    [InlineData("run a.dll --hash", "--hash is for Vigil's own simulation")]
    [InlineData("run a.dll --step-seconds 1", "--step-seconds is for Vigil's own simulation")]
    [InlineData("run a.dll --schedule f.json --races", "--races has no effect with --schedule")]
    [InlineData("run a.dll --determinism --faults http", "--faults can't be combined with --determinism")]
    [InlineData("run a.dll --exhaust --strategy Pos", "--strategy can't be combined with --exhaust")]
    [InlineData("run --hash --check-every 5", "--check-every has no effect with --hash")]
    [InlineData("run --keep x", "--keep only has an effect with --guided")]
    [InlineData("run --guided --members 3", "--members has no effect with --guided")]
    [InlineData("bugs --keep x", "--keep only has an effect with --shrink")]
    [InlineData("exhaust --sample 300", "--sample only has an effect with --estimate")]
    [InlineData("exhaust --mutants --mutant X", "--mutant has no effect with --mutants")]
    [InlineData("replay f.json --test --exact", "--exact has no effect with --test")]
    [InlineData("replay f.json --members 3", "--members only has an effect with --seed")]
    [InlineData("replay --seed 1 --exact", "--exact is for a schedule file")]
    [InlineData("replay --seed 1 --races", "--races applies only to your own tests")]
    [InlineData("replay a.dll --seed 1 --members 3", "--members is for Vigil's own simulation")]
    [InlineData("audit --etcd etcd --wipe", "--wipe applies only to --endpoints")]
    [InlineData(
        "audit --endpoints http://h:1 --data-dir d", "--data-dir applies only to members that the audit starts")]
    public void An_option_without_effect_is_refused(string line, string complaint) =>
        Assert.StartsWith(complaint, Find(line), StringComparison.Ordinal);

    [Theory]
    [InlineData("run -n x", "-n: 'x' is not a whole number")]
    [InlineData("run --strategy foo", "--strategy: 'foo' is not known; choose one of: Random, ")]
    [InlineData("run --strategy 3", "--strategy: '3' is not known; choose one of: Random, ")]
    [InlineData("run --filtre x", "There is no option --filtre; the closest match is --filter.")]
    [InlineData("run --xyzzy", "There is no option --xyzzy.")]
    [InlineData("replay --tset f.json", "There is no option --tset; the closest match is --test.")]
    [InlineData("repaly f.json", "There is no command repaly; the closest match is replay.")]
    [InlineData("run a.dll b.dll", "run takes no further argument 'b.dll'")]
    [InlineData("merge x -w xml", "-w: 'xml' is not known; choose one of: Simple, Json")]
    [InlineData("sweep --out x --checkpoint soon", "--checkpoint: 'soon' is not a number")]
    public void A_wrong_command_line_is_explained_without_the_names_of_types(string line, string complaint) =>
        Assert.StartsWith(complaint, Find(line), StringComparison.Ordinal);

    [Theory]
    [InlineData("run --races=false -n 5")]
    [InlineData("run a.dll --races --filter Foo --locks -n 20 --seed 0x2a --strategy Pct3 --faults http")]
    [InlineData("run a.dll --exhaust --races --filter Foo -n 20")]
    [InlineData("run a.dll --schedule f.json")]
    [InlineData("run --members 3 --slowly --seconds 5 --workers 1 --check-every 5")]
    [InlineData("merge x -w json")]
    [InlineData("explain f.json --output page.html")]
    public void A_valid_command_line_is_accepted(string line) => Assert.Null(Find(line));

    [Theory]
    [InlineData("run", "--bogus")]
    [InlineData("run", "-n", "x")]
    [InlineData("run", "--races")]
    [InlineData("replay")]
    [InlineData("bogus")]
    public void A_wrong_command_line_exits_with_2(params string[] words)
    {
        var (code, output, errors) = SimProcessRun.Run(words);
        Assert.Equal((2, ""), (code, output));
        Assert.Equal(2, errors.TrimEnd().Split('\n').Length);
        Assert.Contains(" --help", errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("failures/Unique-1-a.schedule.json", "vigil-sim replay failures/Unique-1-a.schedule.json")]
    [InlineData("my sweeps/$a,b.json", "vigil-sim replay 'my sweeps/$a,b.json'")]
    [InlineData("my sweeps/it's.json", "vigil-sim replay \"my sweeps/it's.json\"")]
    [InlineData("$it's.json", @"vigil-sim replay '$it'\''s.json'")]
    public void A_path_in_a_printed_command_is_one_word(string path, string command) =>
        Assert.Equal(command, FailureText.CommandFor(path));

    [Fact]
    public void A_Windows_path_has_quotes_that_the_shells_of_this_system_accept() => Assert.Equal(
        OperatingSystem.IsWindows() ? "vigil-sim replay \"C:\\a.json\"" : @"vigil-sim replay 'C:\a.json'",
        FailureText.CommandFor(@"C:\a.json"));

    private static string? Find(string line) => CommandErrors.Find(SimCommand.Create().Parse(line.Split(' ')));
}
