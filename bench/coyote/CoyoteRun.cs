using Microsoft.Coyote;
using Microsoft.Coyote.Logging;
using Microsoft.Coyote.SystematicTesting;

namespace Vigil.Bench.Coyote;

/// <summary>Searches a program with Coyote, which has rewritten it.</summary>
internal static class CoyoteRun
{
    /// <summary>Runs one schedule after the other until the program fails.</summary>
    /// <returns>The number of schedules until the failure; null if there was none.</returns>
    public static int? Search(Func<Task> program, int schedules, uint seed)
    {
        var configuration = Configuration.Create()
            .WithTestingIterations((uint)schedules)
            .WithRandomGeneratorSeed(seed)
            .WithRandomStrategy()
            .WithTelemetryEnabled(false);
        using var engine = TestingEngine.Create(configuration, program);
        engine.SetLogger(new TextWriterLogger(TextWriter.Null, VerbosityLevel.None));
        var done = 0;
        engine.RegisterEndIterationCallBack(iteration => done = (int)iteration + 1);
        engine.Run();
        return engine.TestReport.NumOfFoundBugs > 0 ? done : null;
    }
}
