namespace Vigil.Sim.Engine;

/// <summary>Writes the files of failures, which a process that is ended meanwhile must not leave incomplete.</summary>
internal static class AtomicFile
{
    /// <summary>Creates or replaces a file in a folder that exists.</summary>
    public static void Write(string path, string text)
    {
        var aside = Path.Combine(Path.GetDirectoryName(path) ?? "", $"{Path.GetRandomFileName()}.part");
        try
        {
            File.WriteAllText(aside, text);
            File.Move(aside, path, overwrite: true);
        }
        catch when (File.Exists(aside))
        {
            File.Delete(aside);
            throw;
        }
    }
}
