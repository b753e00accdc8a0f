using System.Text.RegularExpressions;
using Xunit;

namespace Vigil.Tests.Docs;

/// <summary>The folders of the harness and of its command line are layers: no folder uses a later folder.</summary>
public sealed partial class LayerTests
{
    /// <summary>The layer of the files that are directly in the project's folder.</summary>
    private const string Shared = "Shared";

    [Theory]
    [InlineData(
        "sim/harness/",
        "Harness",
        "Instrumentation Workloads Checks Clusters Etcd ModelChecking Suites Mutation Reports Search Scoring")]
    [InlineData("sim/cli/", "Cli", $"{Shared} Tests Sweeps Mutation Run Compare Exhaust Museum Score Audit Entry")]
    public void No_folder_uses_a_later_folder(string root, string space, string order)
    {
        var layers = order.Split(' ');
        var files = Sources.All()
            .Select(static file => (Path: file.Path.Replace(Path.DirectorySeparatorChar, '/'), file.Text))
            .Where(file => file.Path.StartsWith(root, StringComparison.Ordinal))
            .Select(file => new SourceFile(file.Path[root.Length..].Split('/'), file.Text))
            .ToLookup(static file => file.Layer);
        Assert.Equal(layers.Order(), files.Select(static layer => layer.Key).Order());

        // A namespace that differs from its folder would hide a dependency.
        Assert.All(files.SelectMany(static layer => layer), file => Assert.True(
            DeclaredLayer().Match(file.Text) is not { Success: true } declared
                || declared.Groups[1].Value == (file.Layer == Shared ? "" : file.Layer),
            $"The namespace of {file} differs from its folder."));

        Assert.Empty(
            from later in layers
            let reference = ReferenceTo(space, later, files[later])
            from file in layers.TakeWhile(layer => layer != later).SelectMany(layer => files[layer])
            where reference.IsMatch(file.Text)
            select $"{root}{file} uses {later}");
    }

    /// <summary>Matches the namespace of a layer, and its types and subfolders when qualified with the layer.</summary>
    private static Regex ReferenceTo(string space, string layer, IEnumerable<SourceFile> files)
    {
        var members = files.Select(static file => Path.GetFileNameWithoutExtension(file.Path.Take(2).Last()));

        // The public API of the harness has the shorter namespace Vigil.Sim.Etcd.
        var parent = layer == "Etcd" ? "Sim" : space;
        return new Regex($@"\b{parent}\.{layer}\b|(?<![\w.]){layer}\.({string.Join('|', members.Distinct())})\b");
    }

    [GeneratedRegex(@"^namespace Vigil\.Sim\.(?:Harness|Cli)?\.?(\w*)", RegexOptions.Multiline)]
    private static partial Regex DeclaredLayer();

    private sealed record SourceFile(string[] Path, string Text)
    {
        public string Layer => Path.Length > 1 ? Path[0] : Shared;

        public override string ToString() => string.Join('/', Path);
    }
}
