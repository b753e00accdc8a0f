using System.Text.RegularExpressions;
using System.Xml.Linq;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Docs;

/// <summary>Within a project, namespaces either follow the folders or are all the same.</summary>
public sealed partial class NamespaceTests
{
    /// <summary>Projects with a single namespace, whose folders matter only to their developers.</summary>
    private static readonly string[] Flat = ["impl/core", "impl/raft"];

    private const StringComparison Ordinal = StringComparison.Ordinal;

    [Fact]
    public void Namespaces_follow_the_folders()
    {
        // Released types keep their namespace when a project is divided.
        var wrong = Sources.All().Where(source => !Path.GetFileName(source.Path).StartsWith("Former", Ordinal))
            .Select(source => (source.Path, Namespace: Declared().Match(source.Text).Groups[1].Value))
            .Where(source => source.Namespace.Length > 0 && source.Namespace != Expected(source.Path))
            .Select(source => $"{source.Path} is in {source.Namespace}, not {Expected(source.Path)}");
        Assert.Empty(wrong);
    }

    [Theory]
    [InlineData("sim/simulation/Engine/Network/Grpc/Codec.cs", "Vigil.Sim.Engine.Network.Grpc")]
    [InlineData("sim/simulation/Testing/Simulation.cs", "Vigil.Sim.Testing")]
    [InlineData("sim/cli/Program.cs", "Vigil.Sim.Cli")]
    [InlineData("impl/core/Watch/Watcher.cs", "Vigil.Core")]
    [InlineData("impl/client/Merging/WatchHub.cs", "Vigil.Client.Merging")]
    [InlineData("properties/coyote/Search.cs", "Vigil.Properties.Coyote")]
    [InlineData("interop/dotnet-etcd/Checks.cs", "Vigil.Interop.DotnetEtcd")]
    public void The_expected_namespace_is_derived_from_the_path(string path, string expected) =>
        Assert.Equal(expected, Expected(path));

    /// <summary>
    /// The namespace of the nearest project above a file, followed by the folders below it unless the project is
    /// flat.
    /// </summary>
    private static string Expected(string path)
    {
        var folder = Path.GetDirectoryName(path) ?? "";
        var project = folder;
        while (!ProjectFolders.Value.ContainsKey(project))
        {
            project = Path.GetDirectoryName(project) ?? throw new ArgumentException($"{path} is in no project.");
        }

        var below = Flat.Contains(project) ? "" : folder[project.Length..];
        return ProjectFolders.Value[project] + string.Concat(
            below.Split('/', StringSplitOptions.RemoveEmptyEntries)
                .Select(part => "." + char.ToUpperInvariant(part[0]) + part[1..]));
    }

    private static readonly Lazy<Dictionary<string, string>> ProjectFolders = new(() => Sources.Paths()
        .Where(path => path.EndsWith(".csproj", StringComparison.Ordinal))
        .ToDictionary(path => Path.GetDirectoryName(path) ?? "", RootNamespaceOf));

    private static string RootNamespaceOf(string project) =>
        XDocument.Load(Path.Combine(Repository.Root, project)).Descendants("RootNamespace").SingleOrDefault()?.Value
        ?? Path.GetFileNameWithoutExtension(project);

    [GeneratedRegex(@"(?m)^namespace ([\w.]+);")]
    private static partial Regex Declared();
}
