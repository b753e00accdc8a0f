namespace Vigil.Sim.Control.Races;

/// <summary>Reads the list of the data races that a user knows to be harmless.</summary>
internal static class KnownRaces
{
    /// <summary>The name of the file.</summary>
    public const string FileName = "known-races.txt";

    /// <summary>Reads the nearest such file in the folder of a test assembly or above it.</summary>
    /// <returns>The names of fields and methods; empty if there is no file.</returns>
    /// <exception cref="ControlledTestException">A line has no name or no reason.</exception>
    public static IReadOnlyList<string> Read(string assembly)
    {
        for (var folder = Path.GetDirectoryName(assembly); folder is not null; folder = Path.GetDirectoryName(folder))
        {
            var file = Path.Combine(folder, FileName);
            if (File.Exists(file))
            {
                return
                [
                    .. File.ReadLines(file).Select(static line => line.Trim()).Index()
                        .Where(static line => line.Item is not ("" or ['#', ..]))
                        .Select(line => NameIn(line.Item, $"{file}:{line.Index + 1}")),
                ];
            }
        }

        return [];
    }

    private static string NameIn(string line, string place) =>
        line.Split(':', 2, StringSplitOptions.TrimEntries) is [var name, not ""]
        && name.Contains('.') && !name.Contains(' ')
            ? name
            : throw new ControlledTestException(
                $"{place}: a line needs a field or a method as the report names it, a colon and a reason, such as "
                + "`Cache._hash: every thread computes the same value`.");
}
