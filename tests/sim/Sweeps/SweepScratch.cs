using System.Text.RegularExpressions;
using Vigil.Sim.Sweeps;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Sweeps;

/// <summary>A temporary folder for the shards of a sweep, and the commands that use it.</summary>
internal sealed partial class SweepScratch : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("sweep");

    /// <summary>A pipeline that writes no files.</summary>
    public static SuiteFailures Unsaved { get; } = new("vigil-sim", static (name, _) => name, static _ => { });

    public string Folder => Path.Combine(_folder.FullName, "parts");

    /// <summary>The contents of all files by name, to check that nothing has changed.</summary>
    public SortedDictionary<string, string> Files =>
        new(Directory.GetFiles(Folder).ToDictionary(file => Path.GetFileName(file), File.ReadAllText));

    public string PathOf(string name) => Path.Combine(Folder, name);

    public void Dispose() => _folder.Delete(recursive: true);

    public string[] Sweep(string shard, params string[] more) =>
        ["sweep", "--shard", shard, "--out", Folder, "--checkpoint", "0.05", .. more];

    /// <summary>Runs every shard to its end.</summary>
    /// <param name="count">The number of shards.</param>
    /// <param name="exitCode">The expected exit code of each; null for any.</param>
    /// <param name="more">Further arguments of the sweep.</param>
    public void RunAll(int count, int? exitCode, params string[] more)
    {
        for (var index = 1; index <= count; index++)
        {
            var (code, _, errors) = SimProcessRun.Run(Sweep($"{index}/{count}", more));
            Assert.True(code == exitCode || (exitCode is null && code is 0 or 1), errors);
        }
    }

    /// <summary>The merged result without times.</summary>
    public string Merge(params string[] more)
    {
        var target = Path.Combine(_folder.FullName, "merged.json");
        var (code, output, errors) = SimProcessRun.Run(["merge", Folder, "--out", target, "-w", "json", .. more]);
        Assert.True(code is 0 or 1, errors);
        Assert.Equal(File.ReadAllText(target), output);
        return Elapsed().Replace(output, "");
    }

    [GeneratedRegex("\"(elapsed|cpu)\": \"[^\"]*\"")]
    private static partial Regex Elapsed();
}
