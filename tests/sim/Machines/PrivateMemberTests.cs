using Vigil.Server.Hosting;
using Vigil.Server.Hosting.Http2;
using Vigil.Sim.RaceFinder;
using Xunit;

namespace Vigil.Tests.Sim.Machines;

/// <summary>A patch of a private member fails with the member's name if that member is missing.</summary>
public sealed class PrivateMemberTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("vigil-patches-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void A_missing_field_of_the_runtime_is_named()
    {
        var error = Assert.Throws<MissingFieldException>(() => ThreadPoolInternals.FieldOf(new object(), "_settings"));
        Assert.Contains("System.Object._settings", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_missing_field_of_Kestrel_is_named()
    {
        var error = Assert.Throws<StartException>(() => ReusedStreams.FindFields(typeof(object)));
        Assert.Contains("Http2Stream._http2Output", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_missing_method_of_a_package_is_named()
    {
        var path = Path.Combine(_folder.FullName, "Microsoft.Data.Sqlite.dll");
        File.Copy(typeof(FactAttribute).Assembly.Location, path);
        var error = Assert.Throws<MissingMethodException>(() => PackagePatches.Check(path));
        Assert.Contains("SqliteConnectionStringBuilder.get_Pooling", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_current_packages_have_all_methods() => Assert.All(
        PackagePatches.Assemblies, static name => PackagePatches.Check(System.Reflection.Assembly.Load(name).Location));
}
