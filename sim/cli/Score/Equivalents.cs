namespace Vigil.Sim.Cli;

/// <summary>
/// The list of equivalent mutants, which behave like the original or can't be distinguished from it by a simulation,
/// with the reasons.
/// </summary>
/// <remarks>
/// A file in the repository with one line per mutant: the key, a category and the reason, separated by <c>|</c>.
/// </remarks>
internal sealed class Equivalents
{
    /// <summary>The path relative to the repository root.</summary>
    public const string FileName = "sim/mutants/compiler/equivalents.txt";

    private readonly SortedDictionary<string, string> _reasons = new(StringComparer.Ordinal);

    private Equivalents()
    {
    }

    /// <summary>The reason why a mutant is equivalent; null when it is not listed.</summary>
    public string? ReasonOf(SourceMutant mutant) => _reasons.GetValueOrDefault(mutant.Key);

    /// <summary>The number of entries.</summary>
    public int Count => _reasons.Count;

    /// <summary>Reads the list; empty when the file does not exist.</summary>
    /// <exception cref="InvalidDataException">A line is not a valid entry; the message names it.</exception>
    public static Equivalents Read(string root)
    {
        var list = new Equivalents();
        var file = Path.Combine(root, FileName);
        var lines = File.Exists(file) ? File.ReadAllLines(file) : [];
        for (var i = 0; i < lines.Length; i++)
        {
            if (lines[i].Length == 0 || lines[i][0] == '#')
            {
                continue;
            }

            var parts = lines[i].Split('|', 3, StringSplitOptions.TrimEntries);
            if (parts is not [{ Length: > 0 } key, _, { Length: > 0 } why])
            {
                throw new InvalidDataException($"{file}:{i + 1} does not have the format `key | what | reason`.");
            }

            list._reasons[key] = why;
        }

        return list;
    }
}
