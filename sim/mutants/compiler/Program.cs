using System.Text;
using System.Text.Json;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Vigil.Sim.Mutants;

SourceProject[] patchable = [SourceProject.Seams, .. SourceProject.All];
if (args is ["refresh"])
{
    if (!File.Exists("Sim.sln"))
    {
        Console.Error.WriteLine("Run this command in the root folder of the repository.");
        return 2;
    }

    // The patches are compiled first, so that a patch is only rewritten if the result is usable.
    var patches = new PatchSet(".", patchable);
    new BugBuild(patches, Path.Combine(AppContext.BaseDirectory, "bugs"))
        .Make(patchable, Assemblies.For(AppContext.BaseDirectory));
    var refreshed = patches.Refresh();
    foreach (var line in refreshed.Select(static name => $"{name}.patch: Refreshed.").Concat(patches.Stale))
    {
        Console.WriteLine(line);
    }

    Console.WriteLine($"{refreshed.Count} refreshed, {patches.Stale.Count()} still stale");
    return patches.Stale.Any() ? 1 : 0;
}

if (args is ["bugs", var sources, var assemblies, var folder])
{
    try
    {
        new BugBuild(new PatchSet(sources, patchable), folder).Make(patchable, Assemblies.For(assemblies));
        return 0;
    }
    catch (FormatException e)
    {
        Console.Error.WriteLine($"sim/mutants/patches: error : {e.Message}");
        return 1;
    }
}

if (args is not [var root, var compiled, var to])
{
    Console.Error.WriteLine(
        """
        Generates mutants of Vigil's sources. One copy contains all mutants, and a number enables each mutant.

          mutation <repository> <compiled> <to>
          mutation bugs <repository> <compiled> <to>    compiles the seeded bugs of sim/mutants/patches
          mutation refresh                              rewrites the patches whose lines have moved

        <repository>  the root of the sources
        <compiled>    a folder with the assemblies that they refer to: the simulator's own build
        <to>          where the sources, their assemblies and mutants.json are written
        """);
    return 2;
}

var references = Assemblies.For(compiled);
var concurrency = Path.Combine(to, "concurrency");
var finder = new MutantFinder();
var mutants = new List<Mutant>();
foreach (var project in SourceProject.All)
{
    var others = references.Where(one => one.Key != $"{project.Name}.dll").Select(one => one.Value);
    var mutated = new MutatedProject(project, root, others, finder);
    mutated.DropUncompilable();
    mutated.WriteTo(to, static _ => true);
    mutated.WriteTo(concurrency, static mutant => mutant.IsConcurrency);
    mutants.AddRange(mutated.Mutants);
    Console.WriteLine(
        $"{project.Name}: {mutated.Mutants.Count():n0} mutants, {mutated.Dropped:n0} more do not compile");
}

Compile(to, SwitchSource.OfScore);
Compile(concurrency, SwitchSource.OfConcurrency);
File.WriteAllText(
    Path.Combine(to, "mutants.json"),
    JsonSerializer.Serialize(mutants, new JsonSerializerOptions { WriteIndented = true }));
return 0;

void Compile(string mutated, string switchSource)
{
    var available = Assemblies.For(compiled);
    var bin = Directory.CreateDirectory(Path.Combine(mutated, "bin")).FullName;
    var seams = SourceProject.Seams;
    AssemblyWriter.Write(
        seams,
        [.. Read(seams, Path.Combine(root, seams.Folder)), Parse(switchSource, SwitchSource.FileName)],
        available,
        bin);
    foreach (var project in SourceProject.All)
    {
        AssemblyWriter.Write(project, Read(project, Path.Combine(mutated, project.Name)), available, bin);
    }
}

IEnumerable<SyntaxTree> Read(SourceProject project, string from) =>
    project.Sources(root).Select(path => Parse(File.ReadAllText(Path.Combine(from, path)), path));

static SyntaxTree Parse(string text, string path) =>
    CSharpSyntaxTree.ParseText(text, ProjectCompilation.Parsing, path, Encoding.UTF8);
