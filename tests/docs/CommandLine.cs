using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.RegularExpressions;
using Vigil.Cli;
using Vigil.Sim.Cli;
using Vigil.Tests.Support;

namespace Vigil.Tests.Docs;

/// <summary>
/// A command line from the docs, checked against the program that it calls: <c>dotnet</c> with a project of this
/// repository, <c>vigil</c>, <c>vigil-sim</c> (<c>sim</c> for short), or a script of this repository.
/// </summary>
internal static partial class CommandLine
{
    private const string VigilProgram = "artifacts/bin/Vigil.Cli/release/vigil.dll";

    /// <summary>A group of commands that is also a command itself.</summary>
    private const string Audit = "audit";

    private static readonly string[] Shells = ["", "sh", "bash", "console"];

    /// <summary>The options that <c>dotnet</c> itself accepts before <c>--</c>.</summary>
    private static readonly HashSet<string> DotnetFlags = new(StringComparer.Ordinal)
    {
        "-c", "--project", "--no-build", "--filter", "--logger", "-e", "-o", "-r", "--no-self-contained",
        "-t:PublishContainer",
    };

    /// <summary>All command lines in a file, both in fenced blocks and within backticks.</summary>
    public static IEnumerable<string> In(MarkdownFile file) =>
        file.Fences.Where(fence => Shells.Contains(fence.Language, StringComparer.Ordinal) && fence.Source is null)
            .SelectMany(fence => Continuation().Replace(string.Join('\n', fence.Lines), " ").Split('\n'))
            .Concat(file.Code)
            .Select(line => Prompt().Replace(line.Trim(), ""))
            .Where(IsOurs);

    /// <summary>Why the program would refuse the command line; null if it is valid. Nothing is run.</summary>
    public static string? Complaint(string line)
    {
        var isUsage = line.AsSpan().IndexOfAny('[', '…', '<') >= 0;
        var plain = isUsage ? UsageMarks().Replace(line, "") : Tail().Replace(line, "");
        string[] words = [.. CommandLineParser.SplitCommandLine(plain)];
        return words switch
        {
            ["vigil", .. var rest] => OfVigil(rest, isUsage),
            ["sim" or "vigil-sim", .. var rest] => OfSim(rest, isUsage),
            ["dotnet", .. var rest] => OfDotnet(rest, isUsage),
            [var script, .. var rest] => OfText(script, rest),
            [] => null,
        };
    }

    /// <summary>Whether a line is a command line of ours; the name of a program alone is not.</summary>
    private static bool IsOurs(string line) => line.Split(' ') switch
    {
        ["dotnet" or "vigil" or "vigil-sim" or "sim", _, ..] => true,
        [var script, ..] when script.Contains('/', StringComparison.Ordinal) =>
            IsScript(Path.Combine(Repository.Root, script)),
        _ => false,
    };

    private static bool IsScript(string path) =>
        File.Exists(path) && File.ReadAllText(path).StartsWith("#!", StringComparison.Ordinal);

    private static string? OfVigil(string[] words, bool isUsage) => OfTree(
        VigilCommand.Create(new Terminal(Stream.Null, Stream.Null, TextWriter.Null)), words, isUsage,
        VigilCommand.Parse, parsed => parsed.Errors is [var error, ..] ? error.Message : null);

    private static string? OfSim(string[] words, bool isUsage) => OfTree(
        SimCommand.Create(), words, isUsage, (root, given) => root.Parse(given), CommandErrors.Find);

    private static string? OfDotnet(string[] words, bool isUsage)
    {
        if (words is [VigilProgram, .. var arguments])
        {
            return OfVigil(arguments, isUsage);
        }

        if (words is ["add", .., "package", var package])
        {
            return Sources.Paths().Any(path => Path.GetFileName(path) == $"{package}.csproj")
                ? null
                : $"{package} is no package of ours";
        }

        if (words is ["nuget", "add", "source", _] or ["new", "web" or "console" or "xunit"] or ["run", "--urls", _])
        {
            return null;
        }

        // The test project of a tutorial is outside the repository. .ci/programs runs these commands.
        if (words is ["new", "xunit", "-o", "../tests"] or ["add", "../tests", "reference", "."]
            or ["test", "../tests"])
        {
            return null;
        }

        if (words is ["tool", "restore"])
        {
            return null;
        }

        if (words is ["docfx", var configuration, "--serve"])
        {
            return File.Exists(Path.Combine(Repository.Root, configuration)) ? null : $"{configuration} doesn't exist";
        }

        if (words is ["tool", "install", "-g", var tool, "--source", _])
        {
            return tool is "vigil" or "vigil-sim" ? null : $"{tool} is no tool of ours";
        }

        var end = Array.IndexOf(words, "--");
        var own = end < 0 ? words : words[..end];
        if (own.Skip(1).FirstOrDefault(word => word.StartsWith('-') && !DotnetFlags.Contains(word)) is { } unknown)
        {
            return $"dotnet is not known here to take {unknown}";
        }

        if (words is ["test"] or ["test", "--logger", _])
        {
            return null;
        }

        var project = Array.IndexOf(own, "--project") is >= 0 and var place && place + 1 < own.Length ? own[place + 1]
            : own is ["build" or "pack" or "publish" or "test", var first, ..] && !first.StartsWith('-') ? first
            : own is ["build" or "test", .., var last] ? last
            : null;
        return project is null || !IsProject(project) ? $"{project ?? "what it runs"} is no project or solution"
            : end < 0 ? null
            : project switch
            {
                "sim" => OfSim(words[(end + 1)..], isUsage),
                "impl/cli" => OfVigil(words[(end + 1)..], isUsage),
                _ => OfText(project, words[(end + 1)..]),
            };
    }

    /// <summary>
    /// Checks with the program's own parser; for a mere pattern of a command line, checks only the names of flags.
    /// </summary>
    private static string? OfTree(
        RootCommand root,
        string[] words,
        bool isUsage,
        Func<Command, string[], ParseResult> parse,
        Func<ParseResult, string?> findError)
    {
        if (FirstUnknown(root, words) is { } unknown)
        {
            return unknown;
        }

        if (isUsage)
        {
            return null;
        }

        var parsed = parse(root, words);
        return words.Length == 0 || words.Contains("--help") ? null
            : parsed.CommandResult.Command is { Subcommands.Count: > 0, Name: not Audit }
            ? $"{string.Join(' ', words)} is not one of its commands"
            : findError(parsed);
    }

    private static string? FirstUnknown(RootCommand root, string[] words)
    {
        Command command = root;
        var options = root.Options.ToList();
        foreach (var word in words.TakeWhile(word => word != "--"))
        {
            var name = word.Split('=')[0];
            if (word.StartsWith('-') && !options.Any(option => option.Name == name || option.Aliases.Contains(name)))
            {
                return $"{command.Name} has no {name}";
            }

            if (command.Subcommands.FirstOrDefault(
                one => one.Name == word || one.Aliases.Contains(word)) is { } subcommand)
            {
                command = subcommand;
                options.AddRange(command.Options);
            }
        }

        return null;
    }

    /// <summary>Checks a script: each flag must occur in its source.</summary>
    private static string? OfText(string place, string[] words)
    {
        var path = Path.Combine(Repository.Root, place);
        var text = File.Exists(path)
            ? File.ReadAllText(path)
            : string.Join('\n', Directory.GetFiles(path, "*.cs", SearchOption.AllDirectories).Select(File.ReadAllText));
        return words.TakeWhile(word => word != "--").Where(word => word.StartsWith('-'))
            .Select(word => word.Split('=')[0])
            .FirstOrDefault(flag => !Regex.IsMatch(text, $@"(?<![\w-]){Regex.Escape(flag)}(?![\w-])")) is { } unknown
                ? $"{place} has no {unknown}"
                : null;
    }

    private static bool IsProject(string path)
    {
        var full = Path.Combine(Repository.Root, path);
        return Directory.Exists(full)
            ? Directory.EnumerateFiles(full, "*.csproj").Any()
            : File.Exists(full) && Path.GetExtension(full) is ".sln" or ".csproj";
    }

    [GeneratedRegex(@"\s*\\\n\s*")]
    private static partial Regex Continuation();

    /// <summary>A prompt, and environment variables set for one command.</summary>
    [GeneratedRegex(@"^(\$ )?([A-Z_]+=\S* )*")]
    private static partial Regex Prompt();

    [GeneratedRegex(@"[\[\]…]|\\?\|\w+")]
    private static partial Regex UsageMarks();

    /// <summary>The parts that a shell interprets.</summary>
    [GeneratedRegex(@" (#|\||>|&&|&|<) .*$")]
    private static partial Regex Tail();
}
