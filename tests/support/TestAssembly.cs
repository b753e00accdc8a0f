using Vigil.Sim.RaceFinder;

namespace Vigil.Tests.Support;

/// <summary>The other test projects of this build, whose tests are searched here.</summary>
internal static class TestAssembly
{
    /// <summary>The path of a project's assembly.</summary>
    /// <param name="project">The name of the project.</param>
    public static string PathOf(string project) => Path.GetFullPath(Path.Combine(
        AppContext.BaseDirectory,
        "../..",
        project,
        Path.GetFileName(Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory)),
        $"{project}.dll"));

    /// <summary>Opens a project's tests when they are first needed.</summary>
    /// <param name="project">The name of the project.</param>
    public static Lazy<Task<ControlledTests>> Open(string project) =>
        new(() => ControlledTests.OpenAsync(PathOf(project)));
}
