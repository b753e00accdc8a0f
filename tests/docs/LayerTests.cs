using System.Text.RegularExpressions;
using Xunit;

namespace Vigil.Tests.Docs;

/// <summary>The folders that share an assembly are layers: no folder uses a later folder.</summary>
/// <remarks><see cref="ReferenceTests"/> checks the order of the assemblies.</remarks>
public sealed partial class LayerTests
{
    private static readonly List<(string Path, string Text)> Files =
        [.. Sources.All().Select(static file => (file.Path.Replace(Path.DirectorySeparatorChar, '/'), file.Text))];

    [Fact]
    public void The_folders_of_the_harness_are_layers() => AssertOrder(
        [.. Subfolders("sim/harness", "Harness", "Instrumentation Workloads Checks Clusters")]);

    [Fact]
    public void The_folders_of_the_sweeps_are_layers() =>
        AssertOrder([.. Subfolders("sim/sweeps", "Harness", "Mutation Reports Search Scoring")]);

    [Fact]
    public void No_command_uses_a_later_command() => AssertOrder(
    [
        new Layer("sim/cli/[^/]+$", "Sim.Cli"),
        .. Subfolders("sim/cli", "Cli", "RaceFinder Sweeps Mutation Run Compare Exhaust EtcdBugs Score Audit Entry"),
    ]);

    private static void AssertOrder(params Layer[] layers)
    {
        Assert.All(layers, static layer => Assert.NotEmpty(layer.Sources));

        // The namespace of another layer would hide a dependency.
        Assert.Empty(
            from layer in layers
            from file in layer.Sources
            let declared = DeclaredNamespace().Match(file.Text)
            where declared.Success && layers.LastOrDefault(other => other.Owns(declared.Value)) != layer
            select $"{file.Path} declares the {declared.Value}");

        Assert.Empty(
            from later in layers
            let reference = later.Reference()
            from file in layers.TakeWhile(layer => layer != later).SelectMany(static layer => layer.Sources)
            where reference.IsMatch(file.Text)
            select $"{file.Path} uses {later.Namespaces[0]}");
    }

    /// <summary>Returns a layer for each subfolder, and asserts that the order names all subfolders.</summary>
    private static IEnumerable<Layer> Subfolders(string root, string parent, string order)
    {
        var names = order.Split(' ');
        var existing =
            from file in Files
            where file.Path.StartsWith($"{root}/", StringComparison.Ordinal)
            let parts = file.Path[(root.Length + 1)..].Split('/')
            where parts.Length > 1
            select parts[0];
        Assert.Equal(names.Order(), existing.Distinct().Order());
        return names.Select(name => new Layer($"{root}/{name}/", $"{parent}.{name}"));
    }

    [GeneratedRegex(@"^namespace [\w.]+", RegexOptions.Multiline)]
    private static partial Regex DeclaredNamespace();

    /// <param name="path">A pattern for the beginning of the paths of the layer's files.</param>
    /// <param name="namespaces">The last two parts of each of the layer's root namespaces.</param>
    private sealed class Layer(string path, params string[] namespaces)
    {
        public string[] Namespaces => namespaces;

        public List<(string Path, string Text)> Sources { get; } =
            Files.FindAll(file => Regex.IsMatch(file.Path, $"^{path}"));

        public bool Owns(string name) =>
            Array.Exists(namespaces, root => $"{name}.".Contains($".{root}.", StringComparison.Ordinal));

        /// <summary>Matches a namespace of the layer, or a type or folder that is qualified with its name.</summary>
        public Regex Reference()
        {
            var members = Sources.SelectMany(static file => Path.ChangeExtension(file.Path, null).Split('/').Skip(2));
            var anyMember = string.Join('|', members.Distinct().Select(Regex.Escape));
            return new Regex(string.Join('|', namespaces.Select(root =>
                $@"\b{Regex.Escape(root)}\b|(?<![\w.]){root.Split('.')[1]}\.({anyMember})\b")));
        }
    }
}
