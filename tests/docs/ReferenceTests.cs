using System.Text.RegularExpressions;
using System.Xml.Linq;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Docs;

/// <summary>
/// References between projects point one way, and the reference model and the implementation are independent of each
/// other.
/// </summary>
public sealed class ReferenceTests
{
    private static readonly Dictionary<string, string[]> Allowed = new(StringComparer.Ordinal)
    {
        ["model"] = [],
        ["impl/seams"] = [],
        ["impl/api"] = [],
        ["impl/core"] = ["impl/seams"],
        ["impl/client"] = ["impl/api", "impl/seams"],
        ["impl/raft"] = ["impl/seams"],
        ["impl/storage"] = ["impl/core", "impl/raft", "impl/seams"],
        ["impl/server"] = ["impl/api", "impl/core", "impl/raft", "impl/seams", "impl/storage"],
        ["impl/cli"] = ["impl/client", "impl/server", "impl/storage"],
        ["sim/hooks"] = [],
        ["sim/simulation"] = ["impl/seams", "sim/hooks"],
        ["sim/adapters/xunit"] = ["sim/simulation"],
        ["sim/adapters/xunit3"] = ["sim/simulation"],
        ["sim/adapters/nunit"] = ["sim/simulation"],
        ["sim/adapters/mstest"] = ["sim/simulation"],
        ["sim/adapters/tunit"] = ["sim/simulation"],
        ["sim/harness"] = ["model", "impl/client", "impl/raft", "impl/server", "impl/storage", "sim/simulation"],
        ["sim"] = ["sim/harness"],
        ["sim/mutants/compiler"] = [],
        ["properties"] =
        [
            "sim", "sim/mutants/compiler", "impl/cli", "tests/fixtures/frameworks", "tests/fixtures/kinds", "tests/fixtures/threads",
            "tests/fixtures/xunit3", "samples/locks", "samples/unchanged", "samples/web",
        ],
        ["tests/mutants"] = ["properties"],
        ["properties/coyote"] = ["sim"],
        ["tests/fixtures/frameworks"] = [],
        ["tests/fixtures/kinds"] = [],
        ["tests/fixtures/threads"] = ["impl/client", "impl/server"],
        ["tests/fixtures/xunit3"] = ["sim/adapters/xunit3"],
        ["scenarios"] = ["sim/harness", "impl/cli"],
        ["bench"] = ["impl/client", "impl/core"],
        ["bench/coyote"] = ["bench/coyote/programs", "sim/simulation"],
        ["bench/coyote/programs"] = [],
        ["samples/embedded"] = ["impl/core"],
        ["samples/client"] = ["impl/client"],
        ["samples/web"] = ["impl/server"],
        ["samples/locks"] = ["sim/simulation"],
        ["samples/locks/xunit"] = ["samples/locks"],
        ["samples/packages"] = ["impl/server"],
        ["samples/unchanged"] = [],
        ["samples/simulated"] = ["sim/adapters/xunit"],
        ["interop"] = ["impl/cli", "sim/harness"],
        ["interop/dotnet-etcd"] = [],
    };

    /// <summary>
    /// The packages that each part of the simulator may use; the parts that run users' code may use the fewest.
    /// </summary>
    private static readonly Dictionary<string, string[]> Packages = new(StringComparer.Ordinal)
    {
        ["sim/simulation"] = ["Grpc.Core.Api", "dnlib"],
        ["sim/harness"] = ["Microsoft.Coyote.Core", "Microsoft.Coyote.Test"],
        ["sim/adapters/xunit"] = ["xunit.extensibility.execution"],
        ["sim/adapters/xunit3"] = ["xunit.v3.extensibility.core"],
        ["sim/adapters/nunit"] = ["NUnit"],
        ["sim/adapters/mstest"] = ["MSTest.TestFramework"],
        ["sim/adapters/tunit"] = ["TUnit.Core"],
        ["sim"] = ["Spectre.Console", "System.CommandLine"],
    };

    /// <summary>The folders of the two large projects of the simulator; each may use only those before it.</summary>
    private static readonly string[] Layers =
    [
        "simulation/Engine", "simulation/Strategies", "simulation/Testing", "simulation/Framework",
        "simulation/Control", "verification/Coyote", "verification/World", "verification/Audit",
    ];

    [Fact]
    public void Project_references_point_in_the_allowed_direction()
    {
        var projects = Sources.Paths()
            .Where(path => path.EndsWith(".csproj", StringComparison.Ordinal))
            .Select(path => Path.Combine(Repository.Root, path))
            .ToArray();
        Assert.True(projects.Length >= Allowed.Count, "A project is missing from the list above, or from the tree.");
        foreach (var path in projects)
        {
            var folder = Path.GetRelativePath(Repository.Root, Path.GetDirectoryName(path) ?? "");
            var wrong = WrongReferences(folder, XDocument.Load(path));
            Assert.True(wrong.Length == 0, $"{folder} must not reference {string.Join(", ", wrong)}.");
        }
    }

    [Theory]
    [InlineData("impl/core", "../../model/Vigil.Model.csproj", "model")]
    [InlineData("model", "../impl/core/Vigil.Core.csproj", "impl/core")]
    [InlineData("impl/client", "../server/Vigil.Server.csproj", "impl/server")]
    [InlineData("sim/simulation", "../../impl/server/Vigil.Server.csproj", "impl/server")]
    [InlineData("sim/simulation", "../verification/Vigil.Harness.csproj", "sim/harness")]
    [InlineData("samples/locks", "../../sim/Vigil.Sim.csproj", "sim")]
    [InlineData("nowhere", "../sim/Vigil.Sim.csproj", "sim")]
    public void A_reference_in_the_wrong_direction_is_detected(string folder, string reference, string target)
    {
        var project =
            XDocument.Parse($"<Project><ItemGroup><ProjectReference Include=\"{reference}\" /></ItemGroup></Project>");
        Assert.Equal([target], WrongReferences(folder, project));
    }

    [Fact]
    public void Parts_of_the_simulator_use_only_their_allowed_packages()
    {
        foreach (var folder in Packages.Keys)
        {
            var path = Assert.Single(Directory.GetFiles(Path.Combine(Repository.Root, folder), "*.csproj"));
            var wrong = WrongPackages(folder, XDocument.Load(path));
            Assert.True(wrong.Length == 0, $"{folder} must not have {string.Join(", ", wrong)}.");
        }
    }

    [Theory]
    [InlineData("sim/simulation", "Grpc.Core.Testing")]
    [InlineData("sim/simulation", "Microsoft.Coyote.Core")]
    [InlineData("sim/simulation", "Spectre.Console")]
    [InlineData("sim/simulation", "xunit")]
    public void A_package_that_is_not_allowed_is_detected(string folder, string package)
    {
        var project =
            XDocument.Parse($"<Project><ItemGroup><PackageReference Include=\"{package}\" /></ItemGroup></Project>");
        Assert.Equal([package], WrongPackages(folder, project));
    }

    [Fact]
    public void A_folder_of_the_simulator_uses_only_those_before_it() => Assert.Empty(
        from source in Sources.All()
        from later in Layers.SkipWhile(layer => !source.Path.StartsWith($"sim/{layer}/", StringComparison.Ordinal))
            .Skip(1).Select(Path.GetFileName)
        where Regex.IsMatch(source.Text, $@"(?<![\w.])(Vigil\.Sim\.{later}[.;]|{later}\.[A-Z]\w+\.)")
        select $"{source.Path} uses {later}");

    private static string[] WrongPackages(string folder, XDocument project) => project.Descendants("PackageReference")
        .Select(reference => reference.Attribute("Include")?.Value ?? "")
        .Where(package => !Packages[folder].Contains(package))
        .ToArray();

    private static string[] WrongReferences(string folder, XDocument project)
    {
        var here = Path.Combine(Repository.Root, folder);
        return project.Descendants("ProjectReference")
            .Select(reference => Path.GetDirectoryName(Path.GetFullPath(
                Path.Combine(here, reference.Attribute("Include")?.Value ?? ""))) ?? "")
            .Select(target => Path.GetRelativePath(Repository.Root, target))
            .Where(target => !Allowed.TryGetValue(folder, out var allowed) || !allowed.Contains(target))
            .ToArray();
    }
}
