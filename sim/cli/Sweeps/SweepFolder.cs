using System.Globalization;
using System.Text;
using Vigil.Seams.Hosting;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary>The directory shared by the shards of a sweep. Every readable file in it is complete.</summary>
internal sealed class SweepFolder(string path)
{
    /// <summary>Returns the path of a file in the directory.</summary>
    public string PathOf(string name) => Path.Combine(path, name);

    /// <summary>Creates the directory if it does not exist.</summary>
    public void Create() => Directory.CreateDirectory(path);

    /// <summary>The shards that have a file, in no particular order.</summary>
    public IEnumerable<Shard> Shards() =>
        Directory.EnumerateFiles(path, "shard-*.json").Select(file => Shard.OfFileName(Path.GetFileName(file)))
            .OfType<Shard>();

    /// <summary>Reads a shard; null when it has no file yet.</summary>
    /// <exception cref="SweepFormatException">The file does not belong to this shard; the message names it.</exception>
    public ShardResult? Load(Shard shard)
    {
        var file = PathOf(shard.FileName);
        if (!File.Exists(file))
        {
            return null;
        }

        ShardResult part;
        try
        {
            part = SweepFile.Read(File.ReadAllBytes(file));
        }
        catch (SweepFormatException failure)
        {
            throw new SweepFormatException($"{file} can't be used. {failure.Message}");
        }

        return part.Shard == shard
            ? part
            : throw new SweepFormatException($"{file} can't be used. The file contains shard {part.Shard}.");
    }

    /// <summary>
    /// Reads any other shard, to check whether the directory belongs to the same sweep; null when there is none.
    /// Every shard makes this check, so comparing with one of them is enough.
    /// </summary>
    /// <exception cref="SweepFormatException">The file can't be read; the message names it.</exception>
    public ShardResult? LoadAnother(Shard shard) =>
        Shards()
            .Where(other => other != shard).OrderBy(other => other.Count == shard.Count).ThenBy(other => other.Index)
            .FirstOrDefault() is { } another
            ? Load(another)
            : null;

    /// <summary>
    /// Locks a shard against other processes until the result is disposed; null when another process has the lock.
    /// </summary>
    public FileStream? Lock(Shard shard)
    {
        var file = PathOf(Path.ChangeExtension(shard.FileName, ".lock"));
        FileStream held;
        try
        {
            held = new FileStream(
                file, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None, bufferSize: 1,
                    FileOptions.DeleteOnClose);
        }
        catch (IOException) when (File.Exists(file))
        {
            return null;
        }

        // Remove the temporary files of processes that were killed while writing.
        foreach (var left in Directory.GetFiles(path, shard.FileName + ".*.part"))
        {
            File.Delete(left);
        }

        return held;
    }

    /// <summary>Writes a shard.</summary>
    public void Save(ShardResult part) => Write(PathOf(part.Shard.FileName), SweepFile.Write(part));

    /// <summary>Writes the schedule of a failure.</summary>
    public void Save(string name, string schedule) => Write(PathOf(name), Encoding.UTF8.GetBytes(schedule));

    /// <summary>
    /// Atomically replaces a file. Readers, and processes that are killed in between, find the old version.
    /// </summary>
    public static void Write(string file, byte[] content) => Termination.Shield(() =>
    {
        // The temporary file belongs to this process and is closed before it is moved, so that readers never find it
        // locked.
        var aside = string.Create(CultureInfo.InvariantCulture, $"{file}.{Environment.ProcessId}.part");
        using var stream = new FileStream(aside, FileMode.Create, FileAccess.Write, FileShare.None);
        stream.Write(content);
        Durable.Publish(stream, file);
    });
}
