using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using Vigil.Sim.Audit;

namespace Vigil.Interop.Heap;

/// <summary>Runs generated workloads on real processes with a real heap limit.</summary>
/// <remarks>
/// The property: each call succeeds, waits, or is rejected with its cause. The store never stops, opens again within
/// the same limit, and can be emptied and used again. An embedded store rejects nothing that <see cref="NeedCheck"/>
/// finds to fit.
/// </remarks>
internal static class HeapCommand
{
    /// <summary>The time after which a process counts as hanging.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);

    public static RootCommand Create()
    {
        var vigil = new Argument<string>("vigil") { Description = "The program, or vigil.dll" };
        var seed = new Option<int>("--seed") { Description = "The first case", DefaultValueFactory = _ => 1 };
        var cases = new Option<int>("--cases") { Description = "The number of cases", DefaultValueFactory = _ => 6 };
        var verbose = new Option<bool>("--verbose") { Description = "Print the steps of the cases that pass too" };
        var command = new RootCommand("Fills stores and servers under a heap limit") { vigil, seed, cases, verbose };
        command.SetAction(async (parsed, _) =>
        {
            var (count, failed) = (parsed.GetValue(cases), 0);
            foreach (var test in Enumerable.Range(parsed.GetValue(seed), count).Select(static n => new HeapCase(n)))
            {
                failed += await RunAsync(test, parsed.GetRequiredValue(vigil), parsed.GetValue(verbose)) ? 0 : 1;
            }

            Console.WriteLine($"{count - failed} of {count} cases passed");
            return failed == 0 ? 0 : 1;
        });
        return command;
    }

    /// <summary>Gives a process the heap limit of a case.</summary>
    public static ProcessStartInfo Limit(ProcessStartInfo start, HeapCase test)
    {
        start.Environment["DOTNET_GCHeapHardLimit"] = $"0x{test.HeapBytes:x}";
        return start;
    }

    /// <summary>Runs a part of a case of the library, in the process that has the heap limit.</summary>
    public static async Task RunPartAsync(string folder, string seed, string[] keys)
    {
        var test = new HeapCase(int.Parse(seed, CultureInfo.InvariantCulture));
        var itemBytes = test.Between(100, 1_000_000);
        var hostData = Enumerable.Range(0, (int)(test.HostBytes / (itemBytes + 32))).Select(_ => new byte[itemBytes]);
        var kept = hostData.ToArray();
        await (keys is [var count]
            ? LibraryWorkload.ReopenAsync(folder, long.Parse(count, CultureInfo.InvariantCulture))
            : LibraryWorkload.FillAsync(test, folder));
        GC.KeepAlive(kept);
    }

    private static async Task<bool> RunAsync(HeapCase test, string vigil, bool isVerbose)
    {
        var (folder, clock) = (Directory.CreateTempSubdirectory("vigil-heap-"), Stopwatch.StartNew());
        using var steps = new StringWriter(CultureInfo.InvariantCulture);
        var log = TextWriter.Synchronized(steps);
        Exception? failure = null;
        try
        {
            await (test.Subject is Subject.Server or Subject.InMemoryServer
                ? ServerWorkload.RunAsync(test, vigil, folder.FullName, log)
                : RunLibraryAsync(test, folder.FullName, log));
        }
        catch (Exception e)
        {
            failure = e;
        }

        folder.Delete(recursive: true);
        Console.WriteLine($"{(failure is null ? "passed" : "FAILED")}  {test}, {clock.Elapsed.TotalSeconds:0.0} s");
        Console.Write(failure is not null ? $"{steps}{failure}\n" : isVerbose ? $"{steps}" : "");
        return failure is null;
    }

    private static async Task RunLibraryAsync(HeapCase test, string folder, TextWriter log)
    {
        var keys = await StartPartAsync();
        if (test.Subject == Subject.Durable)
        {
            await StartPartAsync(keys);
        }

        async Task<string> StartPartAsync(params string[] more)
        {
            var lastLine = "";
            string[] words = [typeof(HeapCommand).Assembly.Location, "heap-part", folder, $"{test.Seed}", .. more];
            using var process = new ServerProcess(
                Limit(new ProcessStartInfo("dotnet", words), test),
                line => log.WriteLine(lastLine = line),
                log.WriteLine);
            var code = await process.WaitForExitAsync(CancellationToken.None).WaitAsync(Patience);
            return code == 0 ? lastLine : throw new InvalidOperationException($"The process has exited with {code}.");
        }
    }
}
