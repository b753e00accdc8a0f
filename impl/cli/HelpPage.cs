using System.Collections;
using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using System.Globalization;
using System.Runtime.CompilerServices;

namespace Vigil.Cli;

/// <summary>
/// Shows the help of a command, and exits: its description, usage, examples, and its subcommands and options in groups.
/// Also compiled into the simulator's command.
/// </summary>
/// <param name="program">The name of the program in the usage line.</param>
/// <param name="footer">Returns the last line for a command; empty for none.</param>
internal sealed class HelpPage(string program, Func<Command, string> footer) : SynchronousCommandLineAction
{
    private const string Examples = "\n\nExamples:\n";
    private const int MaxFirstColumn = 40;

    /// <summary>The ends of a description's first clause.</summary>
    private static readonly string[] Ends = ["\n", ". ", ": ", "; "];

    /// <summary>The groups of commands that have some, by their titles in order.</summary>
    private static readonly ConditionalWeakTable<Command, List<(string Title, string[] Names)>> Groups = [];

    /// <inheritdoc/>
    public override bool ClearsParseErrors => true;

    /// <inheritdoc/>
    public override bool Terminating => true;

    /// <summary>Shows options or subcommands under a title of their own; those in no group come last.</summary>
    /// <param name="command">The command.</param>
    /// <param name="title">The title.</param>
    /// <param name="names">Their names in order.</param>
    public static void Group(Command command, string title, params string[] names) =>
        Groups.GetOrCreateValue(command).Add((title, names));

    /// <summary>Makes this the help of a program.</summary>
    public void AddTo(RootCommand root)
    {
        foreach (var option in root.Options.OfType<HelpOption>())
        {
            option.Action = this;
        }
    }

    /// <summary>The first clause of a description, for a list with one line for each command.</summary>
    public static string FirstClause(string description)
    {
        var ends = Ends.Select(end => description.IndexOf(end, StringComparison.Ordinal)).Where(end => end >= 0);
        return description[..ends.DefaultIfEmpty(description.Length).Min()].TrimEnd('.');
    }

    /// <inheritdoc/>
    public override int Invoke(ParseResult parsed)
    {
        Write(parsed.CommandResult.Command, parsed.InvocationConfiguration.Output);
        return 0;
    }

    /// <summary>Writes the help of a command.</summary>
    public void Write(Command command, TextWriter output)
    {
        var parts = (command.Description ?? "").Split(Examples, 2);
        output.WriteLine(parts[0]);
        output.WriteLine();
        output.WriteLine($"Usage: {UsageOf(command)}");
        if (parts is [_, var examples])
        {
            output.WriteLine();
            output.WriteLine($"Examples:\n{examples}");
        }

        WriteTable(output, "Arguments", command.Arguments.Where(one => !one.Hidden)
            .Select(one => (LabelOf(one), one.Description ?? "")));
        var rest = command.Subcommands.Cast<Symbol>()
            .Concat(command is RootCommand ? [] : command.Options.Where(one => one is not HelpOption))
            .Where(one => !one.Hidden).ToList();
        var groups = Groups.GetOrCreateValue(command);
        foreach (var (title, names) in groups)
        {
            var members = names.Select(name => rest.Find(one => one.Name == name)).OfType<Symbol>().ToArray();
            WriteTable(output, title, members);
            rest.RemoveAll(members.Contains);
        }

        WriteTable(output, "Commands", rest.OfType<Command>());
        WriteTable(output, groups.Count == 0 ? "Options" : "Other options", rest.OfType<Option>());
        if (footer(command) is { Length: > 0 } last)
        {
            output.WriteLine();
            output.WriteLine(last);
        }
    }

    /// <summary>Writes commands or options under a title, one a line, if there are any.</summary>
    public static void WriteTable(TextWriter output, string title, IEnumerable<Symbol> symbols) =>
        WriteTable(output, title, symbols.Select(one => one is Option option
            ? (LabelOf(option), DescriptionOf(option))
            : (one.Name, FirstClause(one.Description ?? ""))));

    private static void WriteTable(TextWriter output, string title, IEnumerable<(string Label, string Text)> lines)
    {
        var all = lines.ToArray();
        if (all.Length == 0)
        {
            return;
        }

        output.WriteLine();
        output.WriteLine($"{title}:");
        var first = all.Select(line => line.Label.Length).Where(length => length <= MaxFirstColumn)
            .DefaultIfEmpty(0).Max();
        var room = Math.Max(30, (Console.IsOutputRedirected ? int.MaxValue : Console.WindowWidth) - first - 5);
        foreach (var (label, text) in all)
        {
            var wrapped = Wrap(text, room).ToArray();
            output.WriteLine($"  {label.PadRight(first)}  {wrapped[0]}".TrimEnd());
            foreach (var line in wrapped.Skip(1))
            {
                output.WriteLine($"  {"".PadRight(first)}  {line}");
            }
        }
    }

    private static IEnumerable<string> Wrap(string text, int room)
    {
        while (text.Length > room && text.LastIndexOf(' ', room) is > 0 and var blank)
        {
            yield return text[..blank];
            text = text[(blank + 1)..];
        }

        yield return text;
    }

    private string UsageOf(Command command)
    {
        var path = new List<string>();
        for (var at = command; at is not (null or RootCommand); at = at.Parents.OfType<Command>().FirstOrDefault())
        {
            path.Insert(0, at.Name);
        }

        string[] words =
        [
            program,
            .. path,
            .. command.Subcommands.Count > 0 ? ["<command>"] : (string[])[],
            .. command.Arguments.Where(one => !one.Hidden).Select(LabelOf),
            .. command.Options.Any(one => !one.Hidden) || command is RootCommand ? ["[options]"] : (string[])[],
        ];
        return string.Join(' ', words);
    }

    /// <summary>
    /// A name may be the whole usage already, such as <c>&lt;key&gt; [&lt;value&gt;]</c>; otherwise it lists what is
    /// required, separated by spaces.
    /// </summary>
    private static string LabelOf(Argument argument)
    {
        var label = argument.Name.Contains('<', StringComparison.Ordinal)
            ? argument.Name
            : string.Join(' ', argument.Name.Split(' ').Select(one => $"<{one}>"));
        return argument.Arity.Equals(ArgumentArity.ZeroOrOne) ? $"[{label}]" : label;
    }

    private static string LabelOf(Option option)
    {
        // Longer aliases are former names.
        var names = string.Join(", ", option.Aliases.Where(alias => alias.Length == 2).Append(option.Name));
        var value = option.HelpName ?? option.Name[(option.Name.LastIndexOf('-') + 1)..];
        return option.ValueType == typeof(bool) ? names
            : option.AllowMultipleArgumentsPerToken ? $"{names} <{value}>…"
            : $"{names} <{value}>";
    }

    private static string DescriptionOf(Option option)
    {
        var standard = option is { HasDefaultValue: true } ? option.GetDefaultValue() : null;
        var text = standard switch
        {
            null or false => "",
            true => "true",
            string one => one,
            IEnumerable many => string.Join(' ', many.Cast<object>()),
            _ => Convert.ToString(standard, CultureInfo.InvariantCulture) ?? "",
        };
        var isRequired = option.Required ? " (required)" : "";
        return text.Length == 0 ? option.Description + isRequired : $"{option.Description} [default: {text}]";
    }
}
