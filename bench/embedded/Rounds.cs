using System.Diagnostics;
using System.Globalization;

namespace Vigil.Bench.Embedded;

/// <summary>Runs the phases for all stores in turn, and prints the medians as a table.</summary>
/// <param name="stores">The names of the stores.</param>
/// <param name="arguments">The arguments that each phase gets.</param>
internal sealed class Rounds(string[] stores, string[] arguments)
{
    private readonly List<(string Row, string Store, double Value)> _figures = [];

    public async Task RunAsync(int rounds)
    {
        for (var round = 0; round < rounds; round++)
        {
            foreach (var store in round % 2 == 0 ? stores : Enumerable.Reverse(stores))
            {
                await RunPhasesAsync(store);
            }
        }

        Console.WriteLine($"| Median of {rounds} | {string.Join(" | ", stores)} |");
        Console.WriteLine($"| --- |{string.Concat(stores.Select(_ => " ---: |"))}");
        foreach (var row in _figures.GroupBy(figure => figure.Row))
        {
            var cells = row.GroupBy(figure => figure.Store, figure => figure.Value)
                .Select(values => values.Order().ElementAt(rounds / 2))
                .Select(median => median < 20 ? $"{median:N1}" : $"{median:N0}");
            Console.WriteLine($"| {row.Key} | {string.Join(" | ", cells)} |");
        }
    }

    private async Task RunPhasesAsync(string store)
    {
        var root = Directory.CreateTempSubdirectory("vigil-bench-");
        try
        {
            var loaded = root.CreateSubdirectory("loaded");
            await RunPhaseAsync("write", store, root.CreateSubdirectory("empty"));
            await RunPhaseAsync("load", store, loaded);
            _figures.Add(("Disk space, MB", store, loaded.GetFiles().Sum(file => file.Length) / 1e6));
            await RunPhaseAsync("open", store, loaded);
            await RunPhaseAsync("read", store, loaded);
        }
        finally
        {
            root.Delete(recursive: true);
        }
    }

    private async Task RunPhaseAsync(string phase, string store, DirectoryInfo directory)
    {
        string[] command = [typeof(Rounds).Assembly.Location, phase, store, directory.FullName, .. arguments];
        using var child = new Process { StartInfo = new("dotnet", command) { RedirectStandardOutput = true } };
        child.Start();
        while ((await child.StandardOutput.ReadLineAsync())?.Split('|') is [var row, var value])
        {
            _figures.Add((row, store, double.Parse(value, CultureInfo.InvariantCulture)));
        }

        await child.WaitForExitAsync();
        if (child.ExitCode != 0)
        {
            throw new InvalidOperationException($"The {phase} phase of {store} failed. Its error is shown above.");
        }
    }
}
