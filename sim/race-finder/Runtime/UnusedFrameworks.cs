namespace Vigil.Sim.RaceFinder;

/// <summary>Deletes the instrumented copies of runtimes that an update has removed. Each copy takes 100 MB.</summary>
internal static class UnusedFrameworks
{
    /// <summary>A younger copy is kept, because a second installation of .NET might be using it.</summary>
    private static readonly TimeSpan MinAge = TimeSpan.FromDays(30);

    /// <summary>Deletes the unused copies in a cache.</summary>
    /// <param name="cache">The cache folder. Folders that aren't copies are left alone.</param>
    /// <param name="runtime">Any runtime of the installation.</param>
    /// <param name="now">The current time.</param>
    /// <param name="onStep">Called when a copy can't be deleted; null for no callback.</param>
    public static void Delete(string cache, InstalledRuntime runtime, DateTimeOffset now, Action<string>? onStep)
    {
        foreach (var copy in new DirectoryInfo(cache).GetDirectories())
        {
            if (now - copy.LastWriteTimeUtc < MinAge || !IsOfRemovedRuntime(copy, runtime))
            {
                continue;
            }

            try
            {
                // A copy must be complete whenever its folder exists.
                copy.MoveTo($"{copy.FullName}.{Environment.ProcessId}");
                copy.Delete(recursive: true);
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                onStep?.Invoke($"the unused runtime {copy.FullName} can't be deleted: {failure.Message}");
            }
        }
    }

    private static bool IsOfRemovedRuntime(DirectoryInfo copy, InstalledRuntime runtime)
    {
        var versions = new DirectoryInfo(Path.Combine((runtime with { Root = copy.FullName }).Folder, ".."));
        return versions.Exists
            && versions.GetDirectories() is [{ Name: var version }]
            && copy.Name.StartsWith($"{version}-{ControlledFramework.Platform}-", StringComparison.Ordinal)
            && !Directory.Exists((runtime with { Version = version }).Folder);
    }
}
