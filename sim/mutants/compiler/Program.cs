using System.Text.Json;
using Vigil.Sim.Mutation;
using Vigil.Sim.Mutation.Bugs;

if (args is ["bugs", var sources, var assemblies, var folder])
{
    try
    {
        Directory.CreateDirectory(folder);
        var bugs = BugPatch.ReadAll(Path.Combine(sources, "sim", "mutants", "patches"));
        BugBuild.Make(sources, bugs, Assemblies.For(assemblies), folder);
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
        Makes mutants of Vigil's sources: all of them in one copy, each behind a number.

          mutation <repository> <compiled> <to>
          mutation bugs <repository> <compiled> <to>    compiles the deliberate bugs of sim/mutants/patches

        <repository>  the root of the sources
        <compiled>    a folder with the assemblies that they refer to: the simulator's own build
        <to>          where the sources and mutants.json are written; must not hold anything else
        """);
    return 2;
}

var references = Assemblies.For(compiled);
var finder = new MutantFinder();
var mutants = new List<Mutant>();
foreach (var project in SourceProject.All)
{
    var others = references.Where(one => one.Key != $"{project.Name}.dll").Select(one => one.Value);
    var mutated = new MutatedProject(project, root, others, finder);
    mutated.DropUncompilable();
    mutated.WriteTo(to);
    mutants.AddRange(mutated.Mutants);
    Console.WriteLine(
        $"{project.Name}: {mutated.Mutants.Count():n0} mutants, {mutated.Dropped:n0} more do not compile");
}

foreach (var path in SourceProject.Seams.Sources(root))
{
    var file = Path.Combine(to, SourceProject.Seams.Name, path);
    Directory.CreateDirectory(Path.GetDirectoryName(file) ?? to);
    File.Copy(Path.Combine(root, SourceProject.Seams.Folder, path), file, overwrite: true);
}

File.WriteAllText(Path.Combine(to, SourceProject.Seams.Name, SwitchSource.FileName), SwitchSource.With([]));
File.WriteAllText(
    Path.Combine(to, "mutants.json"),
    JsonSerializer.Serialize(mutants, new JsonSerializerOptions { WriteIndented = true }));
return 0;
