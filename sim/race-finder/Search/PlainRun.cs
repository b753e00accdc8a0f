using System.Runtime.Loader;

namespace Vigil.Sim.RaceFinder;

/// <summary>Runs a test once on real threads and in real time, as its framework would.</summary>
internal static class PlainRun
{
    /// <summary>The time after which the run is abandoned.</summary>
    public static readonly TimeSpan MaxTime = TimeSpan.FromSeconds(20);

    /// <summary>Runs the test.</summary>
    /// <returns>A result with the failure, if any. It counts no execution if the test did not end.</returns>
    public static WorkerAnswer Run(TestCase test)
    {
        using var scope = AssemblyLoadContext.EnterContextualReflection(test.Type.Assembly);
        var running = Task.Run(test.RunAsync);
        try
        {
            return new WorkerAnswer { Executions = running.Wait(MaxTime) ? 1 : 0 };
        }
        catch (AggregateException failure)
        {
            return new WorkerAnswer
            {
                Executions = 1,
                FirstFailure = FailureReport.MessageOf(failure.InnerExceptions[0]),
            };
        }
    }
}
