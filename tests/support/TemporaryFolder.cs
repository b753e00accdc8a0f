namespace Vigil.Tests.Support;

/// <summary>A folder that is deleted when the test ends.</summary>
internal sealed class TemporaryFolder : IDisposable
{
    public string Path { get; } = Directory.CreateTempSubdirectory("vigil-").FullName;

    /// <summary>Writes a file, and creates the folders on its relative path.</summary>
    /// <returns>The full path.</returns>
    public string Write(string path, string text)
    {
        var file = new FileInfo(System.IO.Path.Combine(Path, path));
        file.Directory?.Create();
        File.WriteAllText(file.FullName, text);
        return file.FullName;
    }

    public void Dispose() => Directory.Delete(Path, recursive: true);
}
