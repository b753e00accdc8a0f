using Vigil.Sim.Engine;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Suites;

/// <summary>
/// Files that do not belong to the store, such as an operator's copies. The store must ignore and preserve them.
/// </summary>
internal sealed class ForeignFiles(DiskImage image, Func<string, int, int> below)
{
    private readonly SortedDictionary<string, byte[]> _files = new(StringComparer.Ordinal);

    /// <summary>Copies an existing file to a similar name.</summary>
    public void Add()
    {
        var names = image.Names;
        if (names.Count == 0)
        {
            return;
        }

        var name = names[below("original", names.Count)];
        var copy = below("name", 5) switch
        {
            0 => name[..^1] + "~",
            1 => "z" + name[1..],
            2 => name + "~",
            3 => name.Replace('-', '_'),
            _ => "z" + name,
        };
        var bytes = image.Read(name);
        if (copy != name)
        {
            image.Put(copy, bytes);
            _files[copy] = bytes;
        }
    }

    /// <summary>Whether a file is a temporary one of the store rather than a foreign file.</summary>
    public bool IsLeftover(string name) =>
        name.EndsWith(".tmp", StringComparison.Ordinal) && !_files.ContainsKey(name);

    /// <summary>Checks that the foreign files are unchanged.</summary>
    /// <exception cref="BrokenException">A file is missing or was modified.</exception>
    public void Check()
    {
        foreach (var (name, bytes) in _files)
        {
            if (!image.Names.Contains(name) || !image.Read(name).AsSpan().SequenceEqual(bytes))
            {
                throw new BrokenException($"{name} does not belong to the store, but was changed");
            }
        }
    }
}
