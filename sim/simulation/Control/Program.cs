using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using Vigil.Sim.Control.Instrumentation;
using Vigil.Sim.Control.Tests;
using Vigil.Sim.Control.Workers;
using Vigil.Sim.Framework;
using Vigil.Sim.Strategies;
using Vigil.Sim.Testing;
using Vigil.Sim.Testing.Explain;

namespace Vigil.Sim.Control;

/// <summary>
/// The process in which tests are searched: it runs in the controlled framework, reads one request, and answers it.
/// <see cref="Worker"/> starts it, and it ends with its caller. With the argument <c>prepare</c> it builds the
/// framework.
/// </summary>
internal static class Program
{
    /// <summary>The maximum number of executions to shrink a failure: each may start a whole host.</summary>
    private const int ShrinkMax = 300;

    /// <summary>The runtime property for the program's folder, which must be the folder of the tests.</summary>
    private const string BaseDirectory = "APP_CONTEXT_BASE_DIRECTORY";

    private static readonly TimeSpan BetweenProgress = TimeSpan.FromMilliseconds(50);

    private static async Task<int> Main(string[] arguments)
    {
        if (arguments is ["prepare"])
        {
            return await PrepareAsync();
        }

        Answer();
        return 0;
    }

    private static async Task<int> PrepareAsync()
    {
        try
        {
            await ControlledFramework.GetAsync(static step => Console.WriteLine($"{step} …"));
            return 0;
        }
        catch (FrameworkException failure)
        {
            Console.WriteLine(failure.Message);
            return 1;
        }
    }

    private static void Answer()
    {
        var caller = new StreamReader(Console.OpenStandardInput());
        var request = JsonSerializer.Deserialize<WorkerRequest>(caller.ReadLine() ?? "")
            ?? throw new InvalidOperationException("There is no request.");
        EndWith(caller);
        Console.SetIn(TextReader.Null);

        // The test would print the same output thousands of times, and the answer is written to the same stream. Output
        // that bypasses the console appears between the lines of the answer.
        var output = Console.Out;
        Console.SetOut(TextWriter.Null);
        AppContext.SetData(BaseDirectory, Path.GetDirectoryName(request.Assembly) + Path.DirectorySeparatorChar);
        ControlledThreads.Install();
        var schedule = request.Schedule.Length > 0 ? SimulationSchedule.Read(request.Schedule) : null;
        var exhausts = request.ExhaustiveMode != ExhaustiveMode.None;
        var findsRaces = request.FindsRaces || exhausts || Chooses(schedule, Chance.FieldSite);
        ControlledThreads.Faults = schedule is null ? request.Faults : FaultInjector.In(schedule.Choices);
        TestLoadContext.TellsAll = exhausts;
        var tests = TestAssembly.Load(request.Assembly, findsRaces, request.RacesIn);
        var answer = request.Test.Length == 0
            ? new WorkerAnswer { Tests = [.. tests.List().Select(static test => test.Name)] }
            : Search(tests.Find(request.Test), request, schedule, findsRaces, Tell);
        Tell(JsonSerializer.Serialize(answer with { Races = ControlledThreads.Races }));

        void Tell(string line) => output.WriteLine($"\n{request.Mark}{line}");
    }

    private static bool Chooses(SimulationSchedule? schedule, string site) =>
        schedule?.Choices.Any(choice => choice.Site == site) == true;

    /// <summary>
    /// Ends this process when its input is closed: the caller has read the answer, or has ended itself. Threads that
    /// the test has left behind don't keep the process alive.
    /// </summary>
    private static void EndWith(StreamReader caller) => new Thread(() =>
    {
        caller.ReadToEnd();
        using var me = Process.GetCurrentProcess();
        me.Kill();
    })
    {
        IsBackground = true,
    }.Start();

    private static WorkerAnswer Search(
        TestCase test, WorkerRequest request, SimulationSchedule? schedule, bool findsRaces, Action<string> tell)
    {
        if (schedule is not null)
        {
            WarmUp(Run, findsRaces || Chooses(schedule, Chance.LockSite));
            var replay = Simulation.Replay(schedule, Run);
            var cause = request.RanksCauses && replay.Failure is { } failure
                ? TestFailures.RankCauses(failure.Schedule, Run)
                : null;
            return new WorkerAnswer
            {
                Executions = 1,
                Hash = replay.Hash,
                Failure = Describe(replay.Failure, test, request, cause),
                Uncontrolled = ControlledThreads.Uncontrolled,
            };
        }

        WarmUp(Run, request.Locks || findsRaces);
        var options = new SimulationOptions
        {
            Seed = request.Seed,
            Executions = request.Executions,
            Strategy = request.Strategy,
            ShrinkExecutionsMax = ShrinkMax,
            OnProgress = ProgressTo(tell),
        };
        ControlledThreads.FootprintDetail = request.ExhaustiveMode != ExhaustiveMode.None ? FootprintDetail.Code
            : options.Strategy == Strategy.Random ? FootprintDetail.None
            : FootprintDetail.Hooks;
        if (request.Seeds.Count > 0)
        {
            return Trace(request.Seeds, options, Run);
        }

        var (result, all) = request.ExhaustiveMode == ExhaustiveMode.None
            ? (Simulate(options, Run), null)
            : ExhaustiveTestSearch.Run(
                options,
                Run,
                reduces: request.ExhaustiveMode != ExhaustiveMode.AllToTheEnd,
                continuesAfterFailure: request.ExhaustiveMode != ExhaustiveMode.Classes);
        return new WorkerAnswer
        {
            Executions = result.Executions,
            Steps = result.Steps,
            Hash = result.Hash,
            Failure = Describe(result.Failure, test, request),
            Uncontrolled = ControlledThreads.Uncontrolled,
            All = all,
        };

        // The test starts on the pool, without a synchronization context, as its code may expect.
        async Task Run(SimWorld world)
        {
            var mine = test;
            if (request.ResetsStatics || schedule?.Place?.ResetsStatics == true)
            {
                TypeInitializers.Forget();
                mine = TestAssembly.Load(request.Assembly, findsRaces, request.RacesIn, resetsStatics: true)
                    .Find(test.Name);
            }

            var running = Task.CompletedTask;
            await Task.Run(() => { running = mine.RunAsync(); });
            await running;
        }
    }

    /// <summary>Reports the number of executions at intervals, since reading it takes processor time too.</summary>
    private static Action<int> ProgressTo(Action<string> tell)
    {
        var last = TimeProvider.System.GetTimestamp();
        return done =>
        {
            if (TimeProvider.System.GetElapsedTime(last) >= BetweenProgress)
            {
                last = TimeProvider.System.GetTimestamp();
                tell(done.ToString(CultureInfo.InvariantCulture));
            }
        };
    }

    /// <summary>
    /// Searches as <see cref="Simulation"/> does, but with all yield points for the strategies that depend on them.
    /// </summary>
    private static SimulationResult Simulate(SimulationOptions options, Func<SimWorld, Task> test) =>
        options.Strategy is Strategy.Pos or Strategy.Surw
            ? Simulation.Search(options, test, static tally => tally.RunAll(one => new YieldEverywhereChooser(one)))
            : Simulation.Search(options, test);

    /// <summary>Runs each seed once for its trace, and does not stop at failures.</summary>
    private static WorkerAnswer Trace(
        IReadOnlyList<ulong> seeds, SimulationOptions options, Func<SimWorld, Task> test)
    {
        var traces = new Dictionary<ulong, ulong>();
        var begin = TimeProvider.System.GetTimestamp();
        var result = Simulation.Search(options with { ShrinkExecutionsMax = 0 }, test, tally =>
        {
            foreach (var seed in seeds)
            {
                traces[seed] = tally.Run(Searches.Create(options.Strategy).Begin(seed), seed).Hash;
            }
        });
        return new WorkerAnswer
        {
            Executions = traces.Count,
            Steps = result.Steps,
            Hash = result.Hash,
            Failure = result.Failure is { } failure
                ? new WorkerFailure(
                    failure.Message, failure.Seed, failure.FollowsFromSeed, "", "", failure.Schedule.Hash)
                : null,
            Uncontrolled = ControlledThreads.Uncontrolled,
            Traces = traces,
            Seconds = TimeProvider.System.GetElapsedTime(begin).TotalSeconds,
        };
    }

    /// <summary>
    /// Before threads may switch at locks, runs one execution in which all code is loaded and compiled: the runtime
    /// holds locks of its own for that, and a thread that has one must not be switched away from.
    /// </summary>
    private static void WarmUp(Func<SimWorld, Task> test, bool switchesAtLocks)
    {
        if (switchesAtLocks)
        {
            Simulation.Search(new SimulationOptions { Executions = 1, ShrinkExecutionsMax = 0 }, test);
            ControlledThreads.SwitchesAtLocks = true;
        }
    }

    private static WorkerFailure? Describe(
        SimulationFailure? failure, TestCase test, WorkerRequest request, CauseReport? cause = null)
    {
        if (failure is null)
        {
            return null;
        }

        var text = failure.ToString();
        var place = new TestPlace(request.Assembly, test.Name, request.RacesIn)
        {
            ResetsStatics = request.ResetsStatics,
        };
        var schedule = failure.Schedule with { Test = test.Name, Place = place };
        var page = TestPage.Of(failure with { Schedule = schedule }, cause);
        return new WorkerFailure(
            failure.Message,
            failure.Seed,
            failure.FollowsFromSeed,
            text[..text.LastIndexOf("replay  ", StringComparison.Ordinal)],
            schedule.Write(),
            schedule.Hash)
        {
            Page = PageWriter.Write(page),
            Cause = page.Cause?.Text,
        };
    }
}
