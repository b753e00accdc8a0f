using System.Diagnostics;
using System.Text.Json;
using System.Threading.Channels;
using Vigil.Sim.Control;
using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>Runs requests in separate processes, in the controlled framework.</summary>
/// <param name="host">The <c>dotnet</c> host of the framework.</param>
internal sealed class Worker(string host)
{
    private const string Settings = ".runtimeconfig.json";

    /// <summary>The exit codes after SIGINT and SIGTERM.</summary>
    private const int Interrupted = 130, Terminated = 143;

    /// <summary>The exit code after Ctrl+C on Windows: STATUS_CONTROL_C_EXIT.</summary>
    private const int InterruptedOnWindows = unchecked((int)0xC000013A);

    /// <summary>The same on every system.</summary>
    private const char DepsSeparator = ';';

    /// <summary>The number of characters that are kept of what a process writes to its standard error.</summary>
    private const int MaxErrors = 8000;

    /// <summary>The limit of the managed heap, unless the environment has one: 4 GiB, in hexadecimal.</summary>
    private const string MaxHeap = "100000000";

    /// <summary>The allocations between two garbage collections: 48 MiB, in hexadecimal.</summary>
    private const string YoungHeap = "3000000";

    /// <summary>A process that reports nothing for this long is ended. Each execution is reported.</summary>
    private static readonly TimeSpan MaxSilence = TimeSpan.FromMinutes(10);

    /// <summary>Holds the shared process while it is idle, or null if there is none.</summary>
    private readonly Channel<RunningWorker?> _shared = CreateSlot();

    /// <summary>Runs a request.</summary>
    /// <param name="request">The request.</param>
    /// <param name="onProgress">Called at intervals; null for no callback.</param>
    /// <param name="stop">Kills the process.</param>
    /// <exception cref="ControlledTestException">The process ended without an answer.</exception>
    public async Task<WorkerAnswer> RunAsync(
        WorkerRequest request, Action<WorkerProgress>? onProgress = null, CancellationToken stop = default)
    {
        if (request is { SharesWorker: true, ResetsStatics: false, HasMachines: false, Omission: Omission.None }
            && await AskSharedAsync(request, onProgress, stop) is { NeedsMachines: false } shared)
        {
            return shared;
        }

        // With machines, other assemblies are instrumented, and they are loaded before the test can tell.
        return await AskOnceAsync(request, onProgress, stop) is { NeedsMachines: false } answer
            ? answer
            : await AskOnceAsync(request with { HasMachines = true }, onProgress, stop);
    }

    private static Channel<RunningWorker?> CreateSlot()
    {
        var slot = Channel.CreateBounded<RunningWorker?>(1);
        slot.Writer.TryWrite(null);
        return slot;
    }

    private async Task<WorkerAnswer> AskOnceAsync(
        WorkerRequest request, Action<WorkerProgress>? onProgress, CancellationToken stop)
    {
        await using var worker = Start(request);
        return await AskAsync(worker, request, onProgress, stop);
    }

    /// <summary>Keeps the process only after a search that passed. A failure may leave threads behind.</summary>
    private async Task<WorkerAnswer> AskSharedAsync(
        WorkerRequest request, Action<WorkerProgress>? onProgress, CancellationToken stop)
    {
        var worker = await _shared.Reader.ReadAsync(stop);
        var isReusable = false;
        try
        {
            worker ??= Start(request);
            var answer = await AskAsync(worker, request, onProgress, stop);
            isReusable = answer
                is { Failure: null, FirstFailure: null, NotSearched: null, NeedsMachines: false, Uncontrolled: [] };
            return answer;
        }
        finally
        {
            _shared.Writer.TryWrite(isReusable ? worker : null);
            if (!isReusable && worker is not null)
            {
                await worker.DisposeAsync();
            }
        }
    }

    private static async Task<WorkerAnswer> AskAsync(
        RunningWorker worker, WorkerRequest request, Action<WorkerProgress>? onProgress, CancellationToken stop)
    {
        var (process, mark) = (worker.Process, $"{Guid.NewGuid():n} ");
        request = request with { Mark = mark, Folder = worker.Folder, Parameters = worker.Parameters };
        var patience = request.WaitsForDebugger || request.ShrinkTime.TotalDays > 1
            ? Timeout.InfiniteTimeSpan
            : MaxSilence + (request.ShrinkTime * 3 * FailureAnalysis.MaxSlowdown);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop);
        await using var stopping = end.Token.Register(() => process.Kill(entireProcessTree: true));
        end.CancelAfter(patience);
        try
        {
            await process.StandardInput.WriteLineAsync(
                JsonSerializer.Serialize(request, WorkerJson.Default.WorkerRequest));
            await process.StandardInput.FlushAsync(CancellationToken.None);
        }
        catch (IOException)
        {
            // The process has already ended. Its output says why.
        }

        WorkerAnswer? answer = null;
        while (answer is null && await process.StandardOutput.ReadLineAsync(CancellationToken.None) is { } line)
        {
            if (!line.StartsWith(mark, StringComparison.Ordinal))
            {
                // This is output of the test.
                continue;
            }

            var message = JsonSerializer.Deserialize(line[mark.Length..], WorkerJson.Default.WorkerMessage);
            answer = message?.Answer;
            end.CancelAfter(patience);
            if (message?.Progress is { } progress)
            {
                onProgress?.Invoke(progress);
            }
        }

        if (answer is null || !request.SharesWorker)
        {
            await worker.EndAsync();
        }

        stop.ThrowIfCancellationRequested();
        if (answer is null && process.ExitCode is Interrupted or Terminated or InterruptedOnWindows)
        {
            // Ctrl-C and batch systems signal all processes of a job, and may reach this one later.
            throw new OperationCanceledException();
        }

        return answer
            ?? throw new ControlledTestException(end.IsCancellationRequested
                ? $"The test process was terminated, "
                    + $"because an execution took more than {MaxSilence.TotalMinutes} minutes."
                : $"The test process exited with code {process.ExitCode}: "
                    + Secrets.OfProcess().Mask(await worker.Errors));
    }

    private static async Task<string> ReadBeginningAsync(StreamReader errors)
    {
        var text = new char[MaxErrors];
        var length = await errors.ReadBlockAsync(text);
        await errors.BaseStream.CopyToAsync(Stream.Null);
        return new string(text, 0, length);
    }

    private RunningWorker Start(WorkerRequest request)
    {
        var settings = RunSettings.Read(request.Settings);
        var folder = Directory.CreateTempSubdirectory("vigil-sim-").FullName;
        try
        {
            return new RunningWorker(Start(request, folder, settings.Variables), folder, settings.Parameters);
        }
        catch
        {
            TemporaryFiles.Delete(folder);
            throw;
        }
    }

    private Process Start(WorkerRequest request, string scratch, Dictionary<string, string> variables)
    {
        var (assembly, program) = (request.Assembly, typeof(Worker).Assembly.Location);
        var (tests, folder) = (Path.GetDirectoryName(assembly) ?? "", Path.GetDirectoryName(program));
        var mine = $"{AppContext.GetData("APP_CONTEXT_DEPS_FILES")}".Split(DepsSeparator)
            .FirstOrDefault(file => Path.GetDirectoryName(file) == folder);
        var start = new ProcessStartInfo(host)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = tests,
        };
        start.ArgumentList.Add("exec");

        // Tests that were built for an earlier .NET run on this one.
        start.ArgumentList.Add("--roll-forward");
        start.ArgumentList.Add("Major");

        // The frameworks that the tests need or, if they don't say, those of this program.
        string[] settings =
        [
            Path.ChangeExtension(assembly, Settings),
            mine?.Replace(".deps.json", Settings, StringComparison.Ordinal) ?? "",
        ];
        if (Array.Find(settings, File.Exists) is { } found)
        {
            start.ArgumentList.Add("--runtimeconfig");
            start.ArgumentList.Add(found);
        }

        if (mine is not null)
        {
            start.ArgumentList.Add("--depsfile");
            start.ArgumentList.Add(mine);
        }

        var runtimes = new DirectoryInfo($"{Path.GetDirectoryName(host)}/shared/Microsoft.NETCore.App");
        if (runtimes.Exists && runtimes.GetDirectories() is [{ FullName: var runtime }])
        {
            Array.ForEach(LaterAssemblies.ArgumentsFor(tests, runtime, scratch), start.ArgumentList.Add);
        }

        start.ArgumentList.Add(program);
        start.Environment[PrecompiledAssemblies.ExclusionVariable] = PrecompiledAssemblies.ListIn(tests);

        // With a single processor, code that spins yields at once, and so reaches the scheduler.
        start.Environment["DOTNET_PROCESSOR_COUNT"] = "1";
        start.Environment["DOTNET_TieredPGO"] = "0";

        // The hooks are in .NET's own thread pool.
        start.Environment["DOTNET_ThreadPool_UseWindowsThreadPool"] = "0";

        // The runtime would wait ten times as long before it optimizes code, and map each page of new code twice.
        start.Environment.TryAdd("DOTNET_TC_DelaySingleProcMultiplier", "1");
        start.Environment.TryAdd("DOTNET_EnableWriteXorExecute", "0");
        start.Environment.TryAdd("DOTNET_gcConcurrent", "0");

        // The buffers of an execution end with it. As large objects, only full collections would free them.
        start.Environment.TryAdd("DOTNET_GCLOHThreshold", "0x200000");

        // With a varying budget, the GC returns memory to the system after one collection, and takes it back later.
        start.Environment.TryAdd("DOTNET_GCgen0size", YoungHeap);
        start.Environment.TryAdd("DOTNET_GCGen0MaxBudget", YoungHeap);

        // .NET optimizes a method after 30 calls by default, which doesn't pay for one call in each execution.
        // Machines have more methods and fewer executions, so their threshold is higher still.
        start.Environment.TryAdd("DOTNET_TC_CallCountThreshold", request.HasMachines ? "0x400" : "0x200");

        // No change of a file is reported anyway, and a host would take milliseconds to watch its settings.
        start.Environment.TryAdd("DOTNET_hostBuilder__reloadConfigOnChange", "false");
        start.Environment.TryAdd("DOTNET_GCHeapHardLimit", MaxHeap);
        foreach (var (name, value) in variables)
        {
            start.Environment[name] = value;
        }

        return Process.Start(start) ?? throw new ControlledTestException($"{host} can't be started.");
    }

    /// <summary>A started process. It ends when its input is closed, which the end of this process does too.</summary>
    private sealed record RunningWorker(Process Process, string Folder, Dictionary<string, string> Parameters)
        : IAsyncDisposable
    {
        public Task<string> Errors { get; } = ReadBeginningAsync(Process.StandardError);

        public Task EndAsync()
        {
            // This ends the process, even if the test has left threads behind. Closing the writer instead would flush
            // it, which throws if the request could not be written.
            Process.StandardInput.BaseStream.Close();
            return Process.WaitForExitAsync(CancellationToken.None);
        }

        public async ValueTask DisposeAsync()
        {
            await EndAsync();
            Process.Dispose();
            TemporaryFiles.Delete(Folder);
        }
    }
}
