using TUnit.Core;
using TUnit.Core.Interfaces;
using Vigil.Sim.Control;
using Vigil.Sim.RaceFinder;
using Vigil.Sim.Strategies;

namespace Vigil.Simulation.TUnit;

/// <summary>Runs a test under the race finder. Use this attribute together with <c>[Test]</c>.</summary>
/// <remarks>
/// The test runs under many schedules until it fails or the search reaches a limit. It runs in a separate process and
/// in virtual time. The race finder controls its tasks, threads, locks, timers, clocks and sockets.
/// <para>
/// A failure includes the trace and a schedule file that replays it. If the race finder does not support the test, the
/// test fails, and the result gives the reason.
/// </para>
/// <para>
/// If you apply this attribute to an assembly, each test runs normally and also runs under the race finder.
/// </para>
/// </remarks>
[AttributeUsage(AttributeTargets.Method | AttributeTargets.Assembly)]
public sealed class SimulatedAttribute
    : UntypedDataSourceGeneratorAttribute, ITestRegisteredEventReceiver, ITestExecutor
{
    /// <inheritdoc cref="ScheduleOptions.Executions"/>
    public int Executions { get; set; } = 1000;

    /// <summary>
    /// Gets or sets the real-time limit of the search, in seconds, or 0 for the default that <see cref="Executions"/>
    /// describes.
    /// </summary>
    public int Seconds { get; set; }

    /// <inheritdoc cref="ScheduleOptions.Seed"/>
    public ulong Seed { get; set; } = 1;

    /// <inheritdoc cref="ScheduleOptions.Escalates"/>
    public bool Escalates { get; set; } = true;

    /// <inheritdoc cref="ScheduleOptions.Strategy"/>
    public Strategy Strategy { get; set; }

    /// <inheritdoc cref="ScheduleOptions.SwitchesAtLocks"/>
    public bool SwitchesAtLocks { get; set; }

    /// <inheritdoc cref="ScheduleOptions.FindsRaces"/>
    public bool FindsRaces { get; set; }

    /// <inheritdoc cref="ScheduleOptions.Faults"/>
    public Faults Faults { get; set; }

    /// <inheritdoc cref="ScheduleOptions.ResetsStatics"/>
    public bool ResetsStatics { get; set; }

    int IEventReceiver.Order => 0;

    ValueTask ITestRegisteredEventReceiver.OnTestRegistered(TestRegisteredContext context)
    {
        context.SetTestExecutor(this);
        return ValueTask.CompletedTask;
    }

    async ValueTask ITestExecutor.ExecuteTest(TestContext context, Func<ValueTask> action)
    {
        var test = context.Metadata.TestDetails;
        var isMarked =
            test.ClassType.GetMember(test.MethodName).Any(static one => IsDefined(one, typeof(SimulatedAttribute)));
        var outcome = await TestSearch.RunMarkedAsync(
            test.ClassType,
            test.MethodName,
            context.Execution.CancellationToken,
            treeNode: $"/*/*/{test.ClassType.Name}/{test.MethodName}",
            runsUnsearched: isMarked);
        if (!outcome.IsSearched || !isMarked)
        {
            await action();
        }

        context.Output.WriteLine(outcome.Text);
    }

    /// <inheritdoc/>
    /// <remarks>TUnit lists a test with parameters only if it has a row. The search replaces the arguments.</remarks>
    protected override IEnumerable<Func<object?[]?>> GenerateDataSources(DataGeneratorMetadata dataGeneratorMetadata)
    {
        ArgumentNullException.ThrowIfNull(dataGeneratorMetadata);
        var test = dataGeneratorMetadata.TestInformation;
        var method = test?.Type.GetMethods()
            .FirstOrDefault(one => one.Name == test.Name && one.GetParameters().Length == test.Parameters.Length);

        // TUnit passes a token itself.
        return method is null ? []
            : TestCase.TakesWorld(method) ? [() => TestCase.Placeholders(method)]
            : method.GetParameters().All(static one => one.ParameterType == typeof(CancellationToken)) ? [() => []]
            : [];
    }
}
