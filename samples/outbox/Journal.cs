using System.Text;

namespace Vigil.Samples.Outbox;

/// <summary>A list of names in a file, which stands for a table of a database. Thread-safe.</summary>
internal sealed class Journal(string path)
{
    private readonly Lock _lock = new();

    public string[] Read()
    {
        lock (_lock)
        {
            return File.Exists(path) ? File.ReadAllLines(path) : [];
        }
    }

    public void Append(string name, bool isUnique = true)
    {
        lock (_lock)
        {
            if (!isUnique || !Read().Contains(name))
            {
                using var file = new FileStream(path, FileMode.Append);
                file.Write(Encoding.UTF8.GetBytes($"{name}\n"));
                file.Flush(flushToDisk: true);
            }
        }
    }
}
