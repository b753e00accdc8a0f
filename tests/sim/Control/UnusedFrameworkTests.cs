using Vigil.Sim.RaceFinder;
using Xunit;

namespace Vigil.Tests.Sim.Control;

/// <summary>The cache of instrumented runtimes doesn't grow with each update of .NET.</summary>
public sealed class UnusedFrameworkTests : IDisposable
{
    private static readonly DateTime Now = new(2030, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    private readonly string _cache = Directory.CreateTempSubdirectory("vigil-framework-").FullName;

    public void Dispose() => Directory.Delete(_cache, recursive: true);

    [Fact]
    public void Only_old_copies_of_removed_runtimes_are_deleted()
    {
        var installed = InstalledRuntime.Mine.Version;
        string[] kept =
        [
            Create($"{installed}-{ControlledFramework.Platform}-a", installed, days: 90),
            Create($"9.0.1-{ControlledFramework.Platform}-b", "9.0.1", days: 1),
            Create("my-dotnet", "9.0.1", days: 90),
        ];
        Create($"9.0.0-{ControlledFramework.Platform}-c", "9.0.0", days: 90);

        UnusedFrameworks.Delete(_cache, InstalledRuntime.Mine, Now, Assert.Fail);

        Assert.Equal(kept.Order(), Directory.GetDirectories(_cache).Order());
    }

    private string Create(string name, string version, int days)
    {
        var copy = new InstalledRuntime(Path.Combine(_cache, name), version);
        Directory.CreateDirectory(copy.Folder);
        Directory.SetLastWriteTimeUtc(copy.Root, Now.AddDays(-days));
        return copy.Root;
    }
}
