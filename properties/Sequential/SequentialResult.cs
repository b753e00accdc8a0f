using Vigil.Core;
using Vigil.Properties.Sequential.Targets;
using Vigil.Sim.Engine;
using Vigil.Sim.Engine.Network;
using Vigil.Sim.Harness;
using Vigil.Tests.Support;

namespace Vigil.Properties.Sequential;

/// <summary>The outcome of a sequential case, and the situations that it reached.</summary>
internal sealed class SequentialResult
{
    private const int MaxSchedulerSteps = 5_000_000;

    /// <summary>The first difference from the model; null if there is none.</summary>
    public string? Failure { get; private set; }

    /// <summary>The option records and operations that were passed to the target.</summary>
    public List<object> UsedOptions { get; } = [];

    /// <summary>The store's statistics after each completed step.</summary>
    public List<StoreStats> Stats { get; } = [];

    public bool WasInterrupted { get; set; }

    /// <summary>Runs a case. Only targets with background tasks need a scheduler.</summary>
    public static SequentialResult Of(SequentialCase test)
    {
        var result = new SequentialResult();
        result.Failure = PropertyRun.Current.Guard(
            SequentialProperties.CheckName, test.Size, () => Run(test, result).Failure);
        return result;
    }

    /// <summary>Runs a fixed case outside a property.</summary>
    public static SequentialResult Run(SequentialCase test, SequentialResult result)
    {
        var history = new SequentialHistory();
        var model = new Model.ModelStore { MaxTxnOps = test.Limits.TxnOpsMax, OnApplied = history.Add };
        if (test.Target == TargetKind.Core)
        {
            RunAsync(new CoreTarget(test, model, result.UsedOptions) { History = history }).GetAwaiter().GetResult();
            return result;
        }

        var link = new LinkOptions { WindowBytes = test.WindowBytes };
        var bounds = new TestBounds(link, MaxSchedulerSteps, MaxSchedulerSteps);
        var choices = new ChoiceStream(new RandomWalk((ulong)test.Seed));
        var broken = new TestExecution(choices, bounds, trace: null, TestExecution.Name).Run(
            world => RunAsync(test.Target == TargetKind.Client
                ? new ClientTarget(world, test, model, result.UsedOptions) { History = history }
                : new EmbeddedTarget(world, test, model, result.UsedOptions) { History = history }),
            seed: null);
        result.Failure ??= broken is null ? null : Describe($"{Law.InvariantHeld.Name}: {broken.Message}");
        return result;

        async Task RunAsync(Target target)
        {
            try
            {
                await new StepRunner(target, model, result).RunAsync(test.Steps);
                history.Check();
            }
            catch (Exception failure)
            {
                result.Failure = Describe(failure switch
                {
                    BrokenException when Law.All.Any(law => failure.Message.Split(':')[0] == law.Name) =>
                        failure.Message,
                    BrokenException => $"{SequentialProperties.CheckName}: {failure.Message}",
                    Model.WatchViolationException violation => $"{violation.Rule}: {violation.Message}",
                    _ => $"{Law.InvariantHeld.Name}: {failure}",
                });
            }
        }

        // The guarantee comes first, as in the reports of the suites. The place precedes a stack trace.
        string Describe(string violation)
        {
            var place = result.Stats.Count < test.Size ? $"in step {result.Stats.Count + 1}" : "after the last step";
            var lines = violation.ReplaceLineEndings("\n").Split('\n', 2).ToList();
            lines.Insert(1, $"{SequentialProperties.CheckName}: The target {test.Target} fails {place}.");
            return string.Join('\n', lines);
        }
    }
}
