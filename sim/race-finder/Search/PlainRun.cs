using System.Runtime.Loader;
using Vigil.Sim.Control;
using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>Runs a test once on real threads and in real time, as its framework would.</summary>
internal static class PlainRun
{
    /// <summary>The time after which a run that only diagnoses a failure is abandoned.</summary>
    public static readonly TimeSpan MaxTime = TimeSpan.FromSeconds(20);

    /// <summary>Runs the test for at most some time.</summary>
    /// <returns>The failure, if any. The result counts no execution if the test can't run or didn't end.</returns>
    public static WorkerAnswer Run(TestCase test, TimeSpan time)
    {
        if (TestCase.TakesWorld(test.Method))
        {
            return new WorkerAnswer();
        }

        using var scope = AssemblyLoadContext.EnterContextualReflection(test.Type.Assembly);
        var running = Task.Run(test.RunAsync);
        try
        {
            return new WorkerAnswer { Executions = running.Wait(time) ? 1 : 0 };
        }
        catch (AggregateException failure)
        {
            var thrown = failure.InnerExceptions[0];
            return thrown is UncontrolledException
                || TestFailedException.TypeNameOf(thrown) == nameof(ControlledTestException)
                ? new WorkerAnswer { NotSearched = thrown.Message }
                : new WorkerAnswer { Executions = 1, FirstFailure = FailureReport.MessageOf(thrown) };
        }
    }
}
