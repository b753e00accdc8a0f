using Vigil.Sim.Control;

namespace Vigil.Sim.RaceFinder;

/// <summary>The parts of the simulation that a single run leaves out.</summary>
internal enum Omission
{
    /// <summary>Nothing: the request is for a search or a replay.</summary>
    None,

    /// <summary>The test runs under the scheduler, from its original assemblies.</summary>
    Instrumentation,

    /// <summary>The test runs on real threads, from its original assemblies.</summary>
    Scheduler,

    /// <summary>The test runs under the scheduler, from its original assemblies in the default load context.</summary>
    LoadContext,
}

/// <summary>Says whether the simulation itself causes a test to fail under every schedule.</summary>
/// <param name="IsLimit">True if the failure is a limit of the simulation, and no bug of the test.</param>
/// <param name="Text">Says which runs pass.</param>
internal sealed record Diagnosis(bool IsLimit, string Text)
{
    /// <summary>The test fails in an ordinary run in a new process.</summary>
    public static Diagnosis FailsAnyway { get; } = new(IsLimit: false, "the test also fails without the simulation");

    /// <summary>Runs the test without the scheduler, and then only without instrumentation.</summary>
    /// <param name="worker">Runs the test.</param>
    /// <param name="search">The search that found the failure.</param>
    /// <param name="failure">The failure.</param>
    /// <param name="stop">Cancels the runs.</param>
    public static async Task<Diagnosis> OfAsync(
        Worker worker, WorkerRequest search, WorkerFailure failure, CancellationToken stop)
    {
        WorkerAnswer plain;
        try
        {
            var request = search with { Omission = Omission.Scheduler, PlainTime = PlainRun.MaxTime };
            plain = await worker.RunAsync(request, onProgress: null, stop);
            if (plain.FirstFailure is not null && await NeedsDefaultContextAsync(worker, search, stop))
            {
                return new Diagnosis(
                    IsLimit: true,
                    "The test passes only if its assemblies are in the default AssemblyLoadContext. The search loads "
                    + $"them into a separate context. The failure: {failure.Message.Split('\n')[0].TrimEnd()}");
            }
        }
        catch (ControlledTestException)
        {
            return new Diagnosis(IsLimit: false, "without the simulation, the test terminates its process");
        }

        if (plain.FirstFailure is not null)
        {
            return FailsAnyway;
        }

        if (plain.Executions == 0)
        {
            return new Diagnosis(
                IsLimit: false, plain.NotSearched ?? "without the simulation, the test did not end in time");
        }

        var symptom = $"The failure: {failure.Message.Split('\n')[0].TrimEnd()}";
        var scheduled = await worker.RunAsync(search with { Omission = Omission.Instrumentation }, null, stop);
        if (scheduled.FirstFailure is null)
        {
            return new Diagnosis(
                IsLimit: true,
                "The test passes without instrumentation, which loads copies of its assemblies. "
                + $"Use --no-escalation to search the original assemblies. {symptom}");
        }

        return failure.Limit is { } limit
            ? new Diagnosis(IsLimit: true, $"The test passes without the scheduler. {limit} {symptom}")
            : new Diagnosis(IsLimit: false, "the test passed once without the scheduler, so it depends on timing");
    }

    /// <remarks>Both runs use the scheduler, because a race can pass by luck on real threads.</remarks>
    private static async Task<bool> NeedsDefaultContextAsync(
        Worker worker, WorkerRequest search, CancellationToken stop)
    {
        return await PassesWithoutAsync(Omission.LoadContext) && !await PassesWithoutAsync(Omission.Instrumentation);

        async Task<bool> PassesWithoutAsync(Omission omission) =>
            await worker.RunAsync(search with { Omission = omission }, onProgress: null, stop)
                is { FirstFailure: null };
    }
}
