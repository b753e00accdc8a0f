using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json;
using Vigil.Sim.Engine;
using Vigil.Sim.Framework;
using Vigil.Sim.Testing;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// The process in which tests are searched: it runs in the controlled framework, reads requests, and answers them.
/// <see cref="Worker"/> starts it, and it ends with its caller. With the argument <c>prepare</c> it builds the
/// framework.
/// </summary>
internal static class Program
{
    /// <summary>The runtime property for the program's folder, which must be the folder of the tests.</summary>
    private const string BaseDirectory = "APP_CONTEXT_BASE_DIRECTORY";

    private const string FSharpCore = "FSharp.Core";

    private static readonly string[] GrpcPackages = ["Google.Protobuf", "Grpc.Core.Api", "Grpc.Net.Client"];

    private static async Task<int> Main(string[] arguments)
    {
        if (arguments is ["prepare"])
        {
            return await PrepareAsync();
        }

        Serve();
        return 0;
    }

    private static async Task<int> PrepareAsync()
    {
        try
        {
            await ControlledFramework.GetAsync(InstalledRuntime.Mine, static step => Console.WriteLine($"{step} …"));
            return 0;
        }
        catch (FrameworkException failure)
        {
            Console.WriteLine(failure.Message);
            return 1;
        }
    }

    private static void Serve()
    {
        var caller = new StreamReader(Console.OpenStandardInput());
        var request = Parse(caller.ReadLine() ?? "");
        using var later = new BlockingCollection<string>();
        EndWith(caller, request.Folder, later.Add);
        TemporaryFiles.Install(request.Folder);
        ThreadStaticStorage.FillInlineSpace();
        Console.SetIn(TextReader.Null);

        // The answer is written to the same stream. Output that bypasses the console appears between its lines.
        var output = new StreamWriter(Console.OpenStandardOutput()) { AutoFlush = true };
        AppContext.SetData(BaseDirectory, Path.GetDirectoryName(request.Assembly) + Path.DirectorySeparatorChar);
        var errors = Console.Error;
        try
        {
            TestOutput.Begin(isKept: false);
            AssertListener.Install();
            ControlledThreads.OnNeedsMachines = () =>
            {
                Tell(new WorkerMessage(null, new WorkerAnswer { NeedsMachines = true }));
                Thread.Sleep(Timeout.Infinite);
            };
            var schedule = request.Schedule.Length > 0 ? SimulationSchedule.Read(request.Schedule) : null;
            var recorded = new ExecutionPlan().For(schedule?.Choices ?? []);
            var load = Loader(request, findsRaces: request.FindsRaces || recorded.Fields || recorded.Calls);
            while (true)
            {
                var answer = Answer(request, schedule, load, progress => Tell(new WorkerMessage(progress, null)));
                Tell(new WorkerMessage(null, answer with { Uncontrolled = ControlledThreads.Uncontrolled }));
                if (!request.SharesWorker)
                {
                    return;
                }

                request = Parse(later.Take());
            }
        }
        finally
        {
            Console.SetError(errors);
        }

        void Tell(WorkerMessage message) =>
            output.Write($"\n{request.Mark}{JsonSerializer.Serialize(message, WorkerJson.Default.WorkerMessage)}\n");
    }

    private static WorkerRequest Parse(string line) =>
        JsonSerializer.Deserialize(line, WorkerJson.Default.WorkerRequest)
        ?? throw new InvalidOperationException("The worker process received no request.");

    private static WorkerAnswer Answer(
        WorkerRequest request, SimulationSchedule? schedule, Func<LoadedTests> load, Action<WorkerProgress> tell)
    {
        if (request.Test.Length == 0)
        {
            return new WorkerAnswer { Tests = [.. load().List().Select(static one => Describe(one.Name, one.Test))] };
        }

        if (request.Omission == Omission.Scheduler)
        {
            return PlainRun.Run(load().Find(request.Test), request.PlainTime);
        }

        ControlledThreads.Install();
        var test = load().Find(request.Test);
        ControlledThreads.OnExecution = () =>
        {
            TemporaryFiles.Clear();
            if (request.ResetsStatics)
            {
                ControlledThreads.RemoveHooks();
                TypeInitializers.Forget();
                test = Watchdog.Excuse(() => load().Find(request.Test));
            }
        };
        var searched = new SearchedTest(request, () => test);
        return request.Omission != Omission.None ? searched.RunOnce()
            : schedule is null ? new TestExploration(request, searched, tell).Search()
            : new TestReplay(request, searched, tell).Replay(schedule);
    }

    private static ListedTest Describe(string name, TestCase test)
    {
        var options = TestSearch.OptionsOf(test.Type, test.Method.Name);
        return new ListedTest(name, test.Traits)
        {
            IsMarked = test.Method.CustomAttributes.Any(TestSearch.IsMark),
            HasMachines = TestCase.TakesWorld(test.Method) && !OperatingSystem.IsWindows(),
            Executions = options.GivenExecutions,
            Time = options.Time,
        };
    }

    /// <summary>Returns a function that loads the tests, with the instrumentation that a request needs.</summary>
    private static Func<LoadedTests> Loader(WorkerRequest request, bool findsRaces)
    {
        var tellsAll = request.ExhaustiveMode != ExhaustiveMode.None;
        HashSet<string> named = findsRaces ? [.. TestLoadContext.ProjectsOf(request.Assembly), .. request.RacesIn] : [];
        if (tellsAll)
        {
            InstrumentedCode.Add(named);
        }

        var folder = Path.GetDirectoryName(request.Assembly) ?? "";
        if (request.HasMachines)
        {
            named.UnionWith(
                [.. MachineNarrator.Assemblies, .. PackagePatches.Assemblies, .. NativeSyncs.AssembliesIn(folder)]);
        }

        // FsCheck brings FSharp.Core into many C# tests, where instrumenting it would only cost time.
        var usesFSharp = new Lazy<bool>(() => TestLoadContext.ProjectsReference(request.Assembly, FSharpCore));
        var copies = new InstrumentedCopies(folder, tellsAll)
        {
            Check = request.HasMachines ? PackagePatches.Check : null,
            Isolated = request is { HasMachines: true, Omission: Omission.None } ? new(request.Assembly) : null,
        };
        var own = Path.GetFileNameWithoutExtension(request.Assembly);
        var lasting = request.ResetsStatics ? new TestLoadContext(request.Assembly, copies, IsInstrumented) : null;
        LoadedTests? loaded = null;
        return request.ResetsStatics ? Load : () => loaded ??= Load();

        LoadedTests Load()
        {
            var context = new TestLoadContext(request.Assembly, copies, IsInstrumented, lasting);
            if (request.Omission == Omission.LoadContext)
            {
                context.UseDefaultContext();
            }

            return new LoadedTests(context, request.Parameters);
        }

        bool IsInstrumented(string name) => request.Omission == Omission.None && IsSearched(name);

        bool IsSearched(string name) =>
            named.Contains(name)
            || (request.Escalates && (name == own || !TestFrameworks.Contain(name))
                && (name != FSharpCore || usesFSharp.Value)
                && (!request.HasMachines || MattersOnMachines(name)));

        // On machines, packages are never preempted, and only report their spinning and their database commands.
        // ASP.NET Core and gRPC have neither, and run too often to be slowed down.
        bool MattersOnMachines(string name) =>
            File.Exists(Path.Combine(folder, $"{name}.dll")) && !GrpcPackages.Contains(name);
    }

    /// <summary>
    /// Ends this process when its input is closed: the caller has read the answer, or has ended itself. Threads that
    /// the test has left behind don't keep the process alive.
    /// </summary>
    private static void EndWith(StreamReader caller, string folder, Action<string> onRequest) => new Thread(() =>
    {
        while (caller.ReadLine() is { } line)
        {
            onRequest(line);
        }

        TemporaryFiles.Delete(folder);
        using var me = Process.GetCurrentProcess();
        me.Kill();
    })
    {
        IsBackground = true,
    }.Start();
}
