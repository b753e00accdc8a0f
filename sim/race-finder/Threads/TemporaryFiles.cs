namespace Vigil.Sim.RaceFinder;

/// <summary>
/// Gives the tests of this process a folder for temporary files, in which each execution begins alike.
/// </summary>
/// <remarks>Random names follow from the seed, so they would meet the files of earlier executions and runs.</remarks>
internal static class TemporaryFiles
{
    private static string s_root = Path.GetTempPath();
    private static HashSet<string> s_ofFirst = [];

    /// <summary>A folder for the simulator's files, which may not exist yet.</summary>
    public static string Kept => Path.Combine(s_root, "kept");

    /// <summary>A folder for the disks of simulated machines, which may not exist yet.</summary>
    public static string Disks => Path.Combine(s_root, "disks");

    private static string OfTests => Path.Combine(s_root, "tmp");

    /// <summary>Makes <see cref="Path.GetTempPath"/> a folder in another one, which the caller deletes.</summary>
    public static void Install(string root)
    {
        s_root = root;
        Directory.CreateDirectory(OfTests);
        Environment.SetEnvironmentVariable(OperatingSystem.IsWindows() ? "TMP" : "TMPDIR", OfTests);
    }

    /// <summary>Keeps the files that are there now: static fields may refer to them.</summary>
    public static void Keep() => s_ofFirst = [.. Directory.EnumerateFileSystemEntries(OfTests)];

    /// <summary>Deletes what executions have left.</summary>
    public static void Clear()
    {
        foreach (var entry in Directory.CreateDirectory(OfTests).GetFileSystemInfos())
        {
            if (!s_ofFirst.Contains(entry.FullName))
            {
                Delete(entry.FullName);
            }
        }
    }

    /// <summary>Deletes a file or a folder, unless a test has protected it or a thread still writes there.</summary>
    /// <returns>Whether it is gone.</returns>
    public static bool Delete(string path)
    {
        try
        {
            if (Directory.Exists(path))
            {
                Directory.Delete(path, recursive: true);
            }
            else
            {
                File.Delete(path);
            }

            return true;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
