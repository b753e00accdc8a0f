using System.Text.RegularExpressions;
using Xunit;

namespace Vigil.Tests.Docs;

/// <summary>The subfolders of some projects are layers: no subfolder uses a type of a later subfolder.</summary>
/// <remarks><see cref="ReferenceTests"/> checks the order of the projects.</remarks>
public sealed partial class LayerTests
{
    [Theory]
    [InlineData("sim/harness", "Instrumentation Workloads Checks Clusters")]
    [InlineData("sim/sweeps", "Mutation Reports Search Scoring")]
    [InlineData("sim/cli", "RaceFinder Sweeps Mutation Run Compare Exhaust EtcdBugs Score Audit Entry")]
    public void No_layer_uses_a_later_layer(string project, string order)
    {
        // The files at the top of a project are its first layer.
        string[] layers = ["", .. order.Split(' ')];
        var files = (
            from file in Sources.All()
            let path = file.Path.Replace(Path.DirectorySeparatorChar, '/')
            where path.StartsWith($"{project}/", StringComparison.Ordinal)
            let parts = path[(project.Length + 1)..].Split('/')
            select (Path: path, Layer: Array.IndexOf(layers, parts.Length > 1 ? parts[0] : ""), file.Text)).ToList();
        Assert.Empty(files.Where(static file => file.Layer < 0).Select(static file => file.Path));
        Assert.Equal(layers.Length - 1, files.Select(static file => file.Layer).Except([0]).Count());

        var layersOfTypes = files
            .SelectMany(static file => DeclaredType().Matches(file.Text).Select(type => (type.Value, file.Layer)))
            .ToLookup(static type => type.Value, static type => type.Layer);
        Assert.Empty(
            from file in files
            from name in UsedType().Matches(Text().Replace(file.Text, "")).Select(static use => use.Value).Distinct()
            where layersOfTypes[name].Any(layer => layer > file.Layer) && !DeclaresMember(file.Text, name)
            select $"{file.Path} uses {name}");
    }

    /// <summary>Whether a file has a member with the name of a type, which then hides the type.</summary>
    private static bool DeclaresMember(string text, string name) =>
        Regex.IsMatch(text, $@"(?<!\b(new|is|not|or|as|return|in)) (?<=[\w>?\]] ){name}( \{{| =|\(|,|\))");

    [GeneratedRegex(@"(?<=^(\w+ )+(class|struct|record|interface|enum) )[A-Z]\w*", RegexOptions.Multiline)]
    private static partial Regex DeclaredType();

    /// <summary>Matches a name in a declaration, a constructor call, a type argument or a static call.</summary>
    [GeneratedRegex(@"(?<![\w.])[A-Z]\w*(?=\?? [_a-zA-Z]\w*( =|[;,)( ])|>|\.[A-Z])|(?<=\bnew )[A-Z]\w*")]
    private static partial Regex UsedType();

    /// <summary>Matches comments and string literals.</summary>
    [GeneratedRegex(@"//.*|""(\\.|[^""\\\n])*""")]
    private static partial Regex Text();
}
