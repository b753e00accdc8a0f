using System.Globalization;
using Vigil.Sim.Control;
using Vigil.Sim.Harness;
using Vigil.Sim.RaceFinder;
using Vigil.Sim.Testing;

namespace Vigil.Properties.Serve;

/// <summary>Measures which lines of the server's <c>Hosting</c> a search reaches, on an instrumented copy.</summary>
public static class HostingLines
{
    private const string ReachedFile = "reached.txt";

    private static readonly HashSet<int> Reached = ReachedByAllMachines();

    /// <summary>Called by instrumented code at the beginning of each branch.</summary>
    public static void Reach(int id) => Reached.Add(id);

    /// <summary>Searches, and returns for each line whether it was reached.</summary>
    internal static async Task<List<(string File, bool IsReached)>> SearchAsync(ScheduleOptions options, string name)
    {
        var copy = Directory.CreateTempSubdirectory("vigil-lines-").FullName;
        try
        {
            foreach (var file in Directory.GetFiles(AppContext.BaseDirectory))
            {
                File.Copy(file, Path.Combine(copy, Path.GetFileName(file)));
            }

            var writer = new BranchWriter { IsOfHosting = true, Recorder = typeof(HostingLines) };
            var server = Path.Combine(copy, "Vigil.Server.dll");
            await File.WriteAllBytesAsync(server, writer.Write(server));
            var outcome = await new TestSearch(options).RunAsync(
                Path.Combine(copy, typeof(HostingLines).Module.Name),
                $"{typeof(HostingLines)}.{nameof(RecordAsync)}",
                name);
            Xunit.Assert.True(outcome.IsSearched, outcome.Text);
            var reached = File.ReadLines(Path.Combine(copy, ReachedFile))
                .Select(static line => int.Parse(line, CultureInfo.InvariantCulture)).ToHashSet();
            return
            [
                .. from branch in writer.Written.Index()
                   from line in branch.Item.Lines
                   group branch.Index by (branch.Item.File, line) into its
                   select (its.Key.File, its.Any(reached.Contains)),
            ];
        }
        finally
        {
            Directory.Delete(copy, recursive: true);
        }
    }

    private static async Task RecordAsync(SimWorld world)
    {
        await ServeExecution.RunAsync(world);
        File.WriteAllLines(
            Path.Combine(AppContext.BaseDirectory, ReachedFile), ReachedByAllMachines().Select(static id => $"{id}"));
    }

    /// <summary>Each machine has its own static fields, but all of them share <see cref="AppContext"/>.</summary>
    private static HashSet<int> ReachedByAllMachines()
    {
        if (AppContext.GetData(ReachedFile) is not HashSet<int> reached)
        {
            reached = [];
            AppContext.SetData(ReachedFile, reached);
        }

        return reached;
    }
}
