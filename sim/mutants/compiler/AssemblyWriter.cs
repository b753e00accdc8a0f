using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using System.Text;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Emit;

namespace Vigil.Sim.Mutants;

/// <summary>Compiles changed sources to an assembly that can take the place of the project's own.</summary>
internal static class AssemblyWriter
{
    /// <summary>Compiles a project.</summary>
    /// <param name="project">The project.</param>
    /// <param name="trees">Its changed sources.</param>
    /// <param name="references">All assemblies, by file name. The project's own is replaced by the new one.</param>
    /// <param name="to">The folder for the assembly.</param>
    /// <exception cref="FormatException">The sources do not compile.</exception>
    public static void Write(
        SourceProject project,
        IEnumerable<SyntaxTree> trees,
        Dictionary<string, MetadataReference> references,
        string to)
    {
        var name = $"{project.Name}.dll";
        var original = references[name];
        references.Remove(name);
        var compilation = ProjectCompilation.Create(project, trees, references.Values);

        // Nullable analysis only produces warnings, which aren't reported here.
        compilation = compilation.WithOptions(
            compilation.Options.WithNullableContextOptions(NullableContextOptions.Annotations));
        compilation = compilation.AddSyntaxTrees(CSharpSyntaxTree.ParseText(
            Friends(compilation.AddReferences(original), original),
            ProjectCompilation.Parsing,
            "Friends.cs",
            Encoding.UTF8));
        var output = Path.Combine(to, name);
        EmitResult result;
        using (var stream = File.Create(output))
        {
            result = compilation.Emit(
                stream,
                manifestResources: ResourcesOf(original),
                options: new EmitOptions(debugInformationFormat: DebugInformationFormat.Embedded));
        }

        if (!result.Success)
        {
            var errors = result.Diagnostics.Where(static one => one.Severity == DiagnosticSeverity.Error);
            throw new FormatException(
                $"With its mutants, {project.Name} does not compile:\n{string.Join('\n', errors)}");
        }

        references.Add(name, MetadataReference.CreateFromFile(output));
    }

    /// <summary>The attributes that let other assemblies use internal members, as in the original.</summary>
    private static string Friends(CSharpCompilation compilation, MetadataReference original) =>
        compilation.GetAssemblyOrModuleSymbol(original) is IAssemblySymbol assembly
            ? string.Concat(assembly.GetAttributes()
                .Where(static one => one.AttributeClass?.Name == "InternalsVisibleToAttribute")
                .Select(static one => "[assembly: System.Runtime.CompilerServices.InternalsVisibleTo("
                    + $"\"{one.ConstructorArguments[0].Value}\")]\n"))
                + $"[assembly: System.Reflection.AssemblyVersion(\"{assembly.Identity.Version}\")]\n"
            : throw new InvalidOperationException($"{original.Display} is not an assembly.");

    /// <summary>The files that are embedded in an assembly, such as the server's page.</summary>
    private static List<ResourceDescription> ResourcesOf(MetadataReference original)
    {
        using var file = new PEReader(File.OpenRead($"{original.Display}"));
        var (metadata, start) = (file.GetMetadataReader(), file.PEHeaders.CorHeader?.ResourcesDirectory ?? default);
        return
        [
            .. metadata.ManifestResources.Select(metadata.GetManifestResource).Select(resource =>
            {
                var reader = file.GetSectionData(start.RelativeVirtualAddress + (int)resource.Offset).GetReader();
                var bytes = reader.ReadBytes(reader.ReadInt32());
                return new ResourceDescription(metadata.GetString(resource.Name), () => new MemoryStream(bytes), true);
            }),
        ];
    }
}
