using System.Text;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Vigil.Sim.Mutants;

/// <summary>Compiles the sources with all deliberate bugs, each behind the switch.</summary>
/// <remarks>A patch that does not apply or compile is left out, so that it never fails a build.</remarks>
/// <param name="patches">The patches and the sources. Patches that do not compile are rejected.</param>
/// <param name="to">The folder for the assemblies, and for the sources with the bugs.</param>
internal sealed class BugBuild(PatchSet patches, string to)
{
    /// <summary>The name of the output file that lists <see cref="PatchSet.Stale"/>.</summary>
    public const string StaleFileName = "stale.txt";

    /// <summary>Compiles the assemblies.</summary>
    /// <param name="projects">The projects, each after its dependencies.</param>
    /// <param name="references">All assemblies that the projects refer to, by file name.</param>
    /// <exception cref="FormatException">The sources do not compile even without patches.</exception>
    public void Make(IReadOnlyList<SourceProject> projects, IReadOnlyDictionary<string, MetadataReference> references)
    {
        Directory.CreateDirectory(to);
        bool isComplete;
        do
        {
            // Rejecting a patch renumbers the bugs, so all projects are compiled again.
            var compiled = references.ToDictionary();
            isComplete = projects.All(project => TryCompile(project, compiled));
        }
        while (!isComplete);

        File.WriteAllLines(Path.Combine(to, StaleFileName), patches.Stale);
    }

    private static SyntaxTree Parse(string path, string text) =>
        CSharpSyntaxTree.ParseText(text, ProjectCompilation.Parsing, path, Encoding.UTF8);

    /// <returns>False if patches were rejected.</returns>
    private bool TryCompile(SourceProject project, Dictionary<string, MetadataReference> references)
    {
        var paths = patches.Sources.Keys.Where(path => path.StartsWith($"{project.Folder}/", StringComparison.Ordinal))
            .Order(StringComparer.Ordinal).ToList();
        var bugs = patches.Usable.Where(bug => bug.Files.Keys.Any(paths.Contains)).ToList();
        try
        {
            var trees = paths.ConvertAll(path => Merge(path, patches.Usable));
            trees.ForEach(SaveSource);
            AssemblyWriter.Write(project, [.. trees, .. SwitchOf(project)], references, to);
            return true;
        }
        catch (FormatException failure) when (bugs.Count > 0)
        {
            var original = ProjectCompilation.Create(
                project,
                [.. paths.Select(path => Merge(path, [])), .. SwitchOf(project)],
                references.Where(file => file.Key != $"{project.Name}.dll").Select(static file => file.Value));
            RejectCulprits(bugs, original, failure.Message);
            return false;
        }
    }

    /// <summary>Rejects the patches that fail alone, or all patches if they only fail together.</summary>
    private void RejectCulprits(List<BugPatch> bugs, CSharpCompilation original, string commonError)
    {
        var errors = bugs.ToDictionary(static bug => bug.Name, bug => FindError(bug, original));
        var failOnlyTogether = errors.Values.All(static error => error is null);
        foreach (var (name, error) in errors.Where(bug => bug.Value is not null || failOnlyTogether))
        {
            patches.Reject(name, (error ?? commonError).ReplaceLineEndings(" "));
        }
    }

    private string? FindError(BugPatch bug, CSharpCompilation original)
    {
        try
        {
            var replaced = original.SyntaxTrees.Where(tree => bug.Files.ContainsKey(tree.FilePath)).ToList();
            var patched = replaced.ConvertAll(tree => Merge(tree.FilePath, [bug]));
            var compilation = original.RemoveSyntaxTrees(replaced).AddSyntaxTrees(patched);
            return patched.SelectMany(tree => compilation.GetSemanticModel(tree).GetDiagnostics())
                .Where(static diagnostic => diagnostic.Severity == DiagnosticSeverity.Error)
                .Select(static error => $"It does not compile: {error}.")
                .FirstOrDefault();
        }
        catch (FormatException e)
        {
            return e.Message;
        }
    }

    /// <summary>Returns a source file with its bugs; the first of <paramref name="bugs"/> has the number 1.</summary>
    private SyntaxTree Merge(string path, IReadOnlyList<BugPatch> bugs)
    {
        var text = patches.Sources[path];
        var versions = (
            from bug in bugs.Index()
            where bug.Item.Files.ContainsKey(path)
            let patched = UnifiedDiff.Apply(bug.Item.Files[path], text)
                ?? throw new InvalidOperationException($"The usable patch {bug.Item.Name} does not apply.")
            select (bug.Index + 1, bug.Item.Name, patched)).ToList();
        var merged = versions.Count > 0 ? new BugWriter(path, ProjectCompilation.Parsing).Write(text, versions) : text;
        return Parse(path, merged);
    }

    private IEnumerable<SyntaxTree> SwitchOf(SourceProject project) => project == SourceProject.Seams
        ? [Parse(SwitchSource.FileName, SwitchSource.With(patches.Usable.Select(static bug => bug.Name)))]
        : [];

    private void SaveSource(SyntaxTree tree)
    {
        var copy = Path.Combine(to, "sources", tree.FilePath);
        Directory.CreateDirectory(Path.GetDirectoryName(copy) ?? to);
        File.WriteAllText(copy, $"// <auto-generated />\n#nullable enable\n{tree}");
    }
}
