using System.CommandLine;
using System.Text.RegularExpressions;
using Vigil.Cli;
using Vigil.Sim.Cli;
using Vigil.Tests.Impl.Cli;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Docs;

/// <summary>The help of both command lines: one line for each command, examples, and a short first screen.</summary>
[Trait("Category", "Slow")]
public sealed partial class HelpTests
{
    /// <summary>The usual size of a terminal.</summary>
    private const int MaxColumns = 100;
    private const int MaxLines = 40;

    /// <summary>Each example is a valid command line that names its own command, also in groups.</summary>
    [Fact]
    public void Every_command_of_sim_has_examples_that_are_valid()
    {
        var commands = Commands(SimCommand.Create(), "").Where(command => !command.Command.Hidden).ToArray();
        Assert.True(commands.Length >= 16, string.Join(", ", commands.Select(command => command.Path)));
        foreach (var (path, command) in commands)
        {
            var examples = (command.Description ?? "").Split("\n\nExamples:\n")[1].Split('\n');
            foreach (var example in examples)
            {
                Assert.StartsWith($"  {ThisProgram.Name} {path}", example, StringComparison.Ordinal);
                Assert.Null(CommandLine.Complaint("vigil-sim" + example[(2 + ThisProgram.Name.Length)..]));
            }
        }
    }

    [Fact]
    public void Every_command_of_vigil_has_an_example_that_names_it()
    {
        var commands = Commands(Vigil(), "").ToArray();
        Assert.True(commands.Length >= 30, string.Join(", ", commands.Select(command => command.Path)));
        Assert.All(commands, command => Assert.Matches(
            $@"Examples:\n(.*\n)*?.*\b{command.Command.Name}\b", command.Command.Description));
    }

    [Theory]
    [InlineData("sim", 14)]
    [InlineData("vigil", 25)]
    [InlineData("vigil member", 5)]
    [InlineData("vigil snapshot", 3)]
    [InlineData("sim audit", 3)]
    public void The_help_lists_each_command_in_one_line(string line, int least)
    {
        var words = line.Split(' ');
        var assembly = words[0] == "vigil" ? typeof(VigilCommand).Assembly.Location : SimProcessRun.Assembly;
        var (code, help, _) = Programs.Of("dotnet", [assembly, .. words[1..], "--help"]).Run();
        Assert.Equal(0, code);
        var commands = Listed().Matches(help);
        Assert.True(commands.Count >= least, help);
        Assert.All(commands, command => Assert.InRange(command.Value.TrimEnd().Length, 1, MaxColumns));
        Assert.InRange(help.Split('\n').Length, 5, MaxLines + (words.Length > 1 ? MaxLines : 0));
    }

    /// <summary>A program without arguments shows its help, like etcdctl.</summary>
    [Fact]
    public void Without_arguments_both_show_their_help()
    {
        foreach (var assembly in new[] { typeof(VigilCommand).Assembly.Location, SimProcessRun.Assembly })
        {
            var (code, help, errors) = Programs.Of("dotnet", [assembly]).Run();
            Assert.Equal((0, ""), (code, errors));
            Assert.Equal(Programs.Of("dotnet", [assembly, "--help"]).Run().Output, help);
        }
    }

    /// <summary>The first screen of <c>serve</c> has what every member needs, and no flag that it refuses.</summary>
    [Fact]
    public async Task The_flags_of_serve_are_in_groups_with_the_most_used_first()
    {
        var (_, help, _) = await FlagTests.RunAsync("serve", "--help");
        var lines = help.Split('\n');
        var first = string.Join('\n', lines.Take(MaxLines));
        Assert.All(
            ["--data-dir", "--listen-client-urls", "--initial-cluster ", "--quota-backend-bytes", "--log-level"],
            flag => Assert.Contains($"  {flag}", first, StringComparison.Ordinal));
        Assert.DoesNotContain("--endpoints", help, StringComparison.Ordinal);
        Assert.DoesNotContain("Other options", help, StringComparison.Ordinal);
        Assert.Single(lines, line => line.StartsWith("  --max-request-bytes", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("put", "vigil put <key> [<value>] [options]")]
    [InlineData("get", "vigil get <key> [<range_end>] [options]")]
    [InlineData("lease grant", "vigil lease grant <ttl>")]
    [InlineData("user grant-role", "vigil user grant-role <user> <role>")]
    [InlineData("role grant-permission", "vigil role grant-permission <role> <type> <key> [<range_end>] [options]")]
    public async Task The_usage_marks_only_optional_arguments_with_brackets(string command, string usage)
    {
        var (_, help, _) = await FlagTests.RunAsync([.. command.Split(' '), "--help"]);
        Assert.Contains($"\nUsage: {usage}\n", help, StringComparison.Ordinal);
    }

    private static RootCommand Vigil() =>
        VigilCommand.Create(new Terminal(Stream.Null, Stream.Null, TextWriter.Null));

    private static IEnumerable<(string Path, Command Command)> Commands(Command command, string path) =>
        command.Subcommands.SelectMany(one =>
            Commands(one, $"{path}{one.Name} ").Prepend(($"{path}{one.Name}", one)));

    /// <summary>A command in a list; options begin with a dash, and arguments with a bracket.</summary>
    [GeneratedRegex("(?m)^  ([a-z][a-z-]*)  .*$")]
    private static partial Regex Listed();
}
