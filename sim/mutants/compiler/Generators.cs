using System.Reflection;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Vigil.Sim.Mutants;

/// <summary>
/// Runs the source generators that complete the sources, such as the one that implements logging methods. They come
/// with the SDK.
/// </summary>
internal static class Generators
{
    private static readonly string[] Files = ["Microsoft.Extensions.Logging.Generators.dll"];

    private static readonly Lazy<IReadOnlyList<ISourceGenerator>> All = new(() => [.. Files.SelectMany(Load)]);

    /// <summary>Adds the generated sources.</summary>
    public static CSharpCompilation Complete(CSharpCompilation compilation, CSharpParseOptions parsing)
    {
        CSharpGeneratorDriver.Create(All.Value, parseOptions: parsing)
            .RunGeneratorsAndUpdateCompilation(compilation, out var complete, out _);
        return (CSharpCompilation)complete;
    }

    private static IEnumerable<ISourceGenerator> Load(string name)
    {
        // The generators are in the packs directory beside shared/Microsoft.NETCore.App/<version>.
        var framework = Path.GetDirectoryName(typeof(object).Assembly.Location) ?? "";
        var packs = Path.GetFullPath(Path.Combine(framework, "../../../packs/Microsoft.AspNetCore.App.Ref"));
        var file = Directory.EnumerateFiles(packs, name, SearchOption.AllDirectories).Order(StringComparer.Ordinal)
            .LastOrDefault() ?? throw new InvalidOperationException($"The SDK has no {name} in {packs}.");
        return Assembly.LoadFrom(file).GetTypes()
            .Where(static type => type.GetCustomAttribute<GeneratorAttribute>() is not null)
            .Select(static type => Activator.CreateInstance(type) switch
            {
                IIncrementalGenerator generator => generator.AsSourceGenerator(),
                ISourceGenerator generator => generator,
                _ => throw new InvalidOperationException($"{type} is not a generator."),
            });
    }
}
