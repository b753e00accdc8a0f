namespace Vigil.Sim.Testing.Hosting;

/// <summary>Writes the files of failures, which a process that is ended meanwhile must not leave incomplete.</summary>
internal static class AtomicFile
{
    /// <summary>Creates or replaces a file, and creates its folder if there is none.</summary>
    public static void Write(string path, string text)
    {
        var file = new FileInfo(path);
        file.Directory?.Create();
        var aside = Path.Combine(file.DirectoryName ?? "", $"{Path.GetRandomFileName()}.part");
        File.WriteAllText(aside, text);
        File.Move(aside, path, overwrite: true);
    }
}
