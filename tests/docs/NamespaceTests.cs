using System.Text.RegularExpressions;
using Xunit;

namespace Vigil.Tests.Docs;

/// <summary>A project has one internal namespace, which names its folder.</summary>
/// <remarks>In the other projects, an analyzer requires a namespace for each subfolder.</remarks>
public sealed partial class NamespaceTests
{
    [Theory]
    [InlineData("impl/core", "Vigil.Core")]
    [InlineData("impl/raft", "Vigil.Raft")]
    [InlineData("impl/replica", "Vigil.Replica", "Vigil.Replica.Hosting")]
    [InlineData("sim/audit", "Vigil.Sim.Audit")]
    [InlineData("sim/cli", "Vigil.Sim.Cli")]
    [InlineData("sim/engine", "Vigil.Sim.Engine")]
    [InlineData("sim/harness", "Vigil.Sim.Harness")]
    [InlineData("sim/model-checker", "Vigil.Sim.ModelChecker")]
    [InlineData("sim/mutants", "Vigil.Sim.Mutants")]
    [InlineData("sim/race-finder", "Vigil.Sim.RaceFinder")]
    [InlineData("sim/suites", "Vigil.Sim.Suites")]
    [InlineData("sim/sweeps", "Vigil.Sim.Sweeps")]
    public void Only_public_types_are_in_other_namespaces(string folder, params string[] namespaces)
    {
        var files = (
            from file in Sources.All()
            where file.Path.Replace(Path.DirectorySeparatorChar, '/').StartsWith($"{folder}/", StringComparison.Ordinal)
            let declared = DeclaredNamespace().Match(file.Text)
            where declared.Success
            select (file.Path, Namespace: declared.Value, IsPublic: PublicType().IsMatch(file.Text))).ToList();

        Assert.NotEmpty(files);
        Assert.Empty(
            from file in files
            where !file.IsPublic && !namespaces.Contains(file.Namespace)
            select $"{file.Path} declares the namespace {file.Namespace}");
    }

    [GeneratedRegex(@"(?<=^namespace )[\w.]+", RegexOptions.Multiline)]
    private static partial Regex DeclaredNamespace();

    [GeneratedRegex("^public ", RegexOptions.Multiline)]
    private static partial Regex PublicType();
}
