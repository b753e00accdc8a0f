using System.CommandLine;
using System.Text.RegularExpressions;
using Vigil.Sim.Cli;
using Vigil.Sim.Engine;
using Vigil.Sim.RaceFinder;
using Vigil.Tests.Support;

namespace Vigil.Tests.Docs;

/// <summary>Generates the reference page of <c>vigil-sim</c> from its help and from documented constants.</summary>
internal static partial class CommandReference
{
    /// <summary>The path of the page, relative to the repository.</summary>
    public const string PagePath = "docs/reference/vigil-sim.md";

    /// <summary>The command that updates the page.</summary>
    public const string UpdateCommand =
        $"dotnet test tests/docs -e {TestVariables.AcceptTranscripts}=1 --filter CommandReferenceTests";

    private const string Tool = "vigil-sim";
    private const string UsageLabel = "Usage: ";
    private const string ExamplesLabel = "Examples:";

    /// <summary>The commands whose few options only their help lists.</summary>
    private static readonly string[] Brief =
        ["shrink", "sweep", "merge", "audit replay", "audit shrink", "audit diff", "audit check"];

    /// <summary>Generates the page.</summary>
    public static string Generate()
    {
        var root = SimCommand.Create();
        var commands = ListCommands(root).ToLookup(command => SimCommand.MaintainerCommands.Contains(command.Name));
        string[] names = [.. commands[false].Select(command => SimCommand.PathOf(command).Trim())];
        var shared = FindSharedOptions(names.Except(Brief).Select(name => ReadHelp(root, name)));
        string[] blocks =
        [
            $"<!-- Generated from the code. To update this page, run: {UpdateCommand} -->",
            $"# {Tool} reference",
            $"In a clone of the repository, `dotnet run --project sim --` is equivalent to `{Tool}`. For more "
                + "examples,\nand for options that this page omits, run a command with `--help`.",
            .. names.SelectMany(name => DescribeCommand(name, ReadHelp(root, name), shared)),
            "## Shared options",
            FormatTable("Option", shared),
            "## Commands for maintainers",
            $"These commands are described by `{Tool} <command> --help`: "
                + $"{string.Join(", ", commands[true].Select(command => $"`{command.Name}`"))}.",
            "## Exit codes",
            ListConstants("Code", typeof(ExitCodes)),
            "## Environment variables",
            "These variables apply to your own tests:",
            ListConstants("Variable", typeof(TestSettings), typeof(ControlledFramework)),
            "These variables apply to `dotnet test` in Vigil's repository:",
            ListConstants("Variable", typeof(TestVariables)),
        ];
        return string.Join("\n\n", blocks) + "\n";
    }

    private static IEnumerable<Command> ListCommands(Command parent) => parent.Subcommands
        .Where(command => !command.Hidden)
        .SelectMany(command => ListCommands(command).Prepend(command));

    /// <summary>Finds the options of several commands. If their meanings differ, the most common is shared.</summary>
    private static List<(string Name, string Description)> FindSharedOptions(IEnumerable<string> helps) =>
    [
        .. helps.SelectMany(help => help.Split('\n'))
            .Where(line => line.StartsWith("  -", StringComparison.Ordinal))
            .CountBy(SplitRow)
            .Where(row => row.Value > 1)
            .OrderByDescending(row => row.Value)
            .Select(row => row.Key)
            .DistinctBy(row => row.Name)
            .OrderBy(row => LongName(row.Name), StringComparer.Ordinal),
    ];

    private static string LongName(string label) =>
        label.Split([' ', ',']).First(word => word.StartsWith("--", StringComparison.Ordinal));

    /// <summary>Formats a table of the help. Shared options are only named.</summary>
    private static string FormatRows(string title, string[] lines, List<(string Name, string Description)> shared)
    {
        var rows = lines.Select(SplitRow).ToLookup(shared.Contains);
        var sharedNames = string.Join(", ", rows[true].Select(row => $"`{LongName(row.Name)}`"));
        var own = FormatTable(title, rows[false]);
        return rows.Contains(true) ? $"{own}\n| {sharedNames} | [Shared options](#shared-options) |" : own;
    }

    /// <summary>Converts a command's help to Markdown, with its first example in place of its usage.</summary>
    private static IEnumerable<string> DescribeCommand(
        string name, string help, List<(string Name, string Description)> shared)
    {
        var paragraphs = help.Split("\n\n").Where(text => !text.StartsWith(UsageLabel, StringComparison.Ordinal))
            .Select(paragraph => paragraph.Split('\n')).ToLookup(IsTable);
        var text = paragraphs[false].Select(lines => lines is [ExamplesLabel, var example, ..]
            ? $"```console\n{example.Trim()}\n```"
            : Escape(string.Join('\n', lines)));

        // Subcommands have their own sections.
        var tables = paragraphs[true].Where(lines => lines[0] != "Commands:" && !Brief.Contains(name))
            .GroupBy(lines => Condition().IsMatch(lines[0]) ? lines[0].TrimEnd(':') : "Argument or option")
            .Select(group => FormatRows(group.Key, [.. group.SelectMany(lines => lines[1..])], shared));
        return [$"## {name}", .. text, .. tables];

        static bool IsTable(string[] lines) => lines[0].EndsWith(':') && lines[0] != ExamplesLabel;
    }

    /// <summary>Reads the help of a command, without the details that depend on the machine or the terminal.</summary>
    private static string ReadHelp(RootCommand root, string name)
    {
        using var output = new StringWriter { NewLine = "\n" };
        root.Parse($"{name} --help").Invoke(new InvocationConfiguration { Output = output });
        var help = output.ToString().ReplaceLineEndings("\n").TrimEnd()
            .Replace(ThisProgram.Name, Tool, StringComparison.Ordinal);
        var unwrapped = WrappedLine().Replace(help, " ");
        return DefaultWorkerCount().Replace(unwrapped, "");
    }

    private static (string Name, string Description) SplitRow(string row)
    {
        var cells = row.Trim().Split("  ", 2, StringSplitOptions.TrimEntries);
        return (cells[0], cells[1]);
    }

    private static string ListConstants(string title, params Type[] types) => FormatTable(
        title, types.SelectMany(DocumentedConstant.ReadAll).Select(constant => (constant.Value, constant.Summary)));

    private static string FormatTable(string title, IEnumerable<(string Name, string Description)> rows)
    {
        var lines = rows.Select(row => $"| `{EscapePipes(row.Name)}` | {EscapePipes(Escape(row.Description))} |");
        return string.Join('\n', [$"| {title} | Description |", "| --- | --- |", .. lines]);
    }

    /// <summary>Escapes the characters that Markdown would interpret, except in code spans.</summary>
    private static string Escape(string text) =>
        CodeSpanOrMarkup().Replace(text, match => match.Value.StartsWith('`') ? match.Value : $"\\{match.Value}");

    private static string EscapePipes(string cell) => cell.Replace("|", "\\|", StringComparison.Ordinal);

    /// <summary>Matches the title of a group of options that apply only under a condition.</summary>
    [GeneratedRegex("^(With|Without|By) ")]
    private static partial Regex Condition();

    [GeneratedRegex(@"\n {3,}")]
    private static partial Regex WrappedLine();

    [GeneratedRegex(@"(?m)(?<=^  --workers .*) \[default: \d+\]")]
    private static partial Regex DefaultWorkerCount();

    [GeneratedRegex(@"`[^`]*`|[<*\\]")]
    private static partial Regex CodeSpanOrMarkup();
}
