using System.Text;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Vigil.Sim.Mutants;

/// <summary>Compiles a project's sources as its build does.</summary>
internal static class ProjectCompilation
{
    private const string Usings = """
        global using System;
        global using System.Collections.Generic;
        global using System.IO;
        global using System.Linq;
        global using System.Net.Http;
        global using System.Threading;
        global using System.Threading.Tasks;
        """;

    /// <summary>As in the projects: a Debug build keeps local variables for a debugger.</summary>
#if DEBUG
    private const OptimizationLevel Optimization = OptimizationLevel.Debug;
#else
    private const OptimizationLevel Optimization = OptimizationLevel.Release;
#endif

    /// <summary>How sources are parsed.</summary>
    public static readonly CSharpParseOptions Parsing = new(LanguageVersion.Preview);

    /// <summary>Creates the compilation, with what source generators add.</summary>
    public static CSharpCompilation Create(
        SourceProject project, IEnumerable<SyntaxTree> trees, IEnumerable<MetadataReference> references) =>
        Generators.Complete(
            CSharpCompilation.Create(
                project.Name,
                [.. trees, CSharpSyntaxTree.ParseText(Usings, Parsing, "Usings.cs", Encoding.UTF8)],
                references,
                new CSharpCompilationOptions(
                    OutputKind.DynamicallyLinkedLibrary,
                    optimizationLevel: Optimization,
                    checkOverflow: true,
                    nullableContextOptions: NullableContextOptions.Enable,
                    allowUnsafe: true,
                    deterministic: true)),
            Parsing);
}
