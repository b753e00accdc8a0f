using Vigil.Sim.Control;

namespace Vigil.Sim.RaceFinder;

/// <summary>Reads the list of the data races that a user knows to be harmless.</summary>
internal static class KnownRaces
{
    /// <summary>The name of the file.</summary>
    public const string FileName = "known-races.txt";

    /// <summary>The line that makes every unlisted race in the user's projects a failure.</summary>
    public const string Strict = "strict";

    /// <summary>Reads the nearest such file in the folder of a test assembly or above it.</summary>
    /// <param name="assembly">The path of the test assembly.</param>
    /// <param name="warn">Called with a warning for each line that cannot match; null for no callback.</param>
    /// <returns>The names of fields and methods, and <see cref="Strict"/>; empty if there is no file.</returns>
    /// <exception cref="ControlledTestException">A line has no name or no reason.</exception>
    public static IReadOnlyList<string> Read(string assembly, Action<string>? warn = null)
    {
        for (var folder = Path.GetDirectoryName(assembly); folder is not null; folder = Path.GetDirectoryName(folder))
        {
            var file = Path.Combine(folder, FileName);
            if (File.Exists(file))
            {
                List<string> names = [];
                foreach (var (text, location) in ListFile.Read(file))
                {
                    names.Add(text == Strict ? text : NameIn(text, location));
                    if (ListFile.EncodingAdvice(names[^1]) is [_, ..] advice)
                    {
                        warn?.Invoke($"{location}: '{names[^1]}' matches no race.{advice}");
                    }
                }

                return names;
            }
        }

        return [];
    }

    /// <summary>Whether a listed name, with or without its namespace, is a field or a method of a race.</summary>
    public static bool Matches(string listed, DataRace race) =>
        race.Names.Any(name => $".{listed.Replace('+', '.')}".EndsWith($".{name}", StringComparison.Ordinal));

    private static string NameIn(string line, string place) =>
        line.Split(':', 2, StringSplitOptions.TrimEntries) is [var name, not ""]
        && name.Contains('.') && !name.Contains(' ')
            ? name
            : throw new ControlledTestException(
                $"{place}: a line needs a field or a method as the report names it, a colon and a reason, such as "
                + "`Cache._hash: every thread computes the same value`.");
}
