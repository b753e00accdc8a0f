namespace Vigil.Cli.Etcd;

/// <summary>
/// Parses flags like Go programs do: with one dash or two, and the value after a space or an equals sign.
/// </summary>
internal static class GoFlags
{
    /// <summary>Parses a command line that consists only of flags.</summary>
    /// <exception cref="CliException">A flag is unknown or has no value, or a word is not a flag.</exception>
    public static IEnumerable<Given> Read(IReadOnlyList<string> words, FlagNames names)
    {
        for (var i = 0; i < words.Count; i++)
        {
            if (words[i].Length < 2 || words[i][0] != '-')
            {
                var isValue = i > 0 && words[i] is "true" or "false";
                throw CliException.BadFlag(
                    $"'{words[i]}' is not a valid flag"
                    + (isValue ? $"; write it after an equals sign: {words[i - 1]}={words[i]}" : ""));
            }

            var parts = words[i].TrimStart('-').Split('=', 2);
            var name = $"--{parts[0]}";
            if (names.Find(name) is not { } known)
            {
                throw new CliException($"unknown flag: {name}{names.Suggestion(name)}", ExitCodes.BadFlag)
                {
                    IsUsage = true,
                };
            }

            if (parts.Length == 2)
            {
                yield return new Given(name, known.IsSwitch ? Truth(name, parts[1]) : parts[1], null);
            }
            else if (known.IsSwitch)
            {
                yield return new Given(name, "true", null);
            }
            else if (++i < words.Count)
            {
                yield return new Given(name, words[i], null);
            }
            else
            {
                throw new CliException($"flag needs an argument: {name}", ExitCodes.BadFlag) { IsUsage = true };
            }
        }
    }

    /// <summary>Normalizes the value of a boolean flag.</summary>
    /// <exception cref="CliException">The value is neither true nor false.</exception>
    public static string Truth(string source, string value) =>
        Flag.Parse(source, value, ExitCodes.BadFlag) ? "true" : "false";
}
