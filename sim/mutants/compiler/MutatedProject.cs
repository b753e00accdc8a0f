using System.Globalization;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Vigil.Sim.Mutants;

/// <summary>The sources of a project, with all of its mutants that compile.</summary>
internal sealed class MutatedProject
{
    private readonly SourceProject _project;
    private readonly CSharpCompilation _original;
    private readonly CSharpParseOptions _parsing;
    private readonly List<(string Path, SyntaxTree Tree)> _files = [];
    private readonly Dictionary<string, IReadOnlyList<(Mutant Mutant, Change Change)>> _changes =
        new(StringComparer.Ordinal);

    /// <summary>Reads a project and finds its mutants.</summary>
    /// <param name="project">The project.</param>
    /// <param name="root">The repository root.</param>
    /// <param name="references">The compiled assemblies that the mutated projects reference.</param>
    /// <param name="finder">Finds and numbers the mutants.</param>
    public MutatedProject(
        SourceProject project, string root, IEnumerable<MetadataReference> references, MutantFinder finder)
    {
        _project = project;
        _parsing = ProjectCompilation.Parsing;
        foreach (var path in project.Sources(root))
        {
            var text = File.ReadAllText(Path.Combine(root, project.Folder, path));
            _files.Add((path, CSharpSyntaxTree.ParseText(text, _parsing, path)));
        }

        _original = ProjectCompilation.Create(
            project,
            [
                .. _files.Select(file => file.Tree),
                CSharpSyntaxTree.ParseText(SwitchSource.With([]), _parsing, SwitchSource.FileName),
            ],
            references);
        Refuse(_original.GetDiagnostics());
        foreach (var (path, tree) in _files)
        {
            _changes[path] = project.CopiesUnchanged(path)
                ? []
                : finder.Find(project, path, tree.GetRoot(), _original.GetSemanticModel(tree));
        }
    }

    /// <summary>The mutants; after <see cref="DropUncompilable"/> only those that compile.</summary>
    public IEnumerable<Mutant> Mutants =>
        _files.SelectMany(file => _changes[file.Path]).Select(change => change.Mutant);

    /// <summary>The number of mutants dropped because of compiler errors.</summary>
    public int Dropped { get; private set; }

    /// <summary>Compiles repeatedly, dropping the mutants that cause errors, until there are none.</summary>
    public void DropUncompilable()
    {
        while (true)
        {
            var compilation = _original;
            foreach (var (path, tree) in _files)
            {
                compilation = compilation.ReplaceSyntaxTree(tree, CSharpSyntaxTree.Create(
                    (CSharpSyntaxNode)Write(tree, _changes[path]), _parsing, path));
            }

            var errors = compilation.GetDiagnostics().Where(one => one.Severity == DiagnosticSeverity.Error).ToList();
            var dropped = errors.SelectMany(FindCulprits).ToHashSet();
            if (errors.Count == 0)
            {
                return;
            }

            if (dropped.Count == 0)
            {
                throw new InvalidOperationException(
                    $"{_project.Name} does not compile with its mutants, "
                    + $"and the error can't be attributed to a mutant: {errors[0]}");
            }

            foreach (var path in _changes.Keys.ToList())
            {
                _changes[path] = [.. _changes[path].Where(change => !dropped.Contains(change.Mutant.Id))];
            }

            Dropped += dropped.Count;
        }
    }

    /// <summary>Writes all files, mutated or not, to a directory.</summary>
    /// <param name="folder">The directory.</param>
    /// <param name="isIncluded">Selects the mutants to write.</param>
    public void WriteTo(string folder, Func<Mutant, bool> isIncluded)
    {
        foreach (var (path, tree) in _files)
        {
            var file = Path.Combine(folder, _project.Name, path);
            Directory.CreateDirectory(Path.GetDirectoryName(file) ?? folder);
            var included = _changes[path].Where(change => isIncluded(change.Mutant));
            File.WriteAllText(file, Write(tree, [.. included]).ToFullString());
        }
    }

    private static SyntaxNode Write(SyntaxTree tree, IReadOnlyList<(Mutant Mutant, Change Change)> changes) =>
        changes.Count == 0 ? tree.GetRoot() : new SwitchWriter(changes).Visit(tree.GetRoot()) ?? tree.GetRoot();

    /// <summary>
    /// The mutants that may have caused an error: the innermost one around it, otherwise those in the same member
    /// that change the control flow.
    /// </summary>
    private IEnumerable<int> FindCulprits(Diagnostic error)
    {
        if (error.Location.SourceTree is not { } tree)
        {
            return [];
        }

        var node = tree.GetRoot().FindNode(error.Location.SourceSpan, getInnermostNodeForTie: true);
        var inner = node.AncestorsAndSelf().Select(Number).FirstOrDefault(id => id > 0);
        if (inner > 0)
        {
            return [inner];
        }

        // The error follows from changed control flow, such as an unassigned variable or a missing return.
        var member = node.AncestorsAndSelf().OfType<MemberDeclarationSyntax>().FirstOrDefault() ?? tree.GetRoot();
        var inside = member.DescendantNodes().Select(Number).Where(id => id > 0).ToHashSet();
        var changes = _changes[tree.FilePath].Where(change => inside.Contains(change.Mutant.Id)).ToList();
        var flow = changes.Where(change => change.Mutant.Kind is "assignment left out" or "jump left out").ToList();
        return (flow.Count > 0 ? flow : changes).Select(change => change.Mutant.Id);
    }

    private static int Number(SyntaxNode node) =>
        node.GetAnnotations(SwitchWriter.Annotation)
            .Select(mark => int.Parse(mark.Data ?? "0", CultureInfo.InvariantCulture))
            .FirstOrDefault();

    private void Refuse(IEnumerable<Diagnostic> diagnostics)
    {
        if (diagnostics.FirstOrDefault(one => one.Severity == DiagnosticSeverity.Error) is { } error)
        {
            throw new InvalidOperationException($"{_project.Name} does not compile without mutants: {error}");
        }
    }
}
