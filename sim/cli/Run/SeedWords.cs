using System.CommandLine;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary>Turns the qualifiers of a <see cref="QualifiedSeed"/> into the options of <c>replay</c>.</summary>
/// <remarks>This precedes the parsing, because the seeded bug decides which build parses the command line.</remarks>
internal static class SeedWords
{
    private const string SeedOption = "--seed";

    /// <summary>Returns the command line with the options of its seed. An option that it already has wins.</summary>
    public static string[] Expand(string[] words)
    {
        if (words is not ["replay", ..])
        {
            return words;
        }

        List<string> expanded = [.. words.SelectMany(SplitSeedOption)];
        var place = expanded.IndexOf(SeedOption) + 1;
        if (place == 0 || place == expanded.Count)
        {
            return words;
        }

        var seed = QualifiedSeed.Parse(expanded[place]);
        var others = new List<string>();
        foreach (var qualifier in seed.Qualifiers)
        {
            var parts = qualifier.Split('=', 2);
            if (Array.Find(ReplayCommand.Qualifiers, one => one.Name == $"--{parts[0]}") is not { } option)
            {
                others.Add(qualifier);
            }
            else if (!words.Any(word => IsUseOf(option, word)))
            {
                expanded.Add(option.Name);
                expanded.AddRange(parts.Skip(1).SelectMany(static value => value.Split(QualifiedSeed.ListSeparator)));
            }
        }

        expanded[place] = $"{seed with { Qualifiers = others }}";
        return [.. expanded];
    }

    private static string[] SplitSeedOption(string word) =>
        word.StartsWith($"{SeedOption}=", StringComparison.Ordinal) ? word.Split('=', 2) : [word];

    private static bool IsUseOf(Option option, string word) =>
        option.Aliases.Append(option.Name).Contains(word.Split('=', ':')[0]);
}
