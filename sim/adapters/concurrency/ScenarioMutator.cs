using FsCheck;
using FsCheck.Fluent;
using Vigil.Sim.Control;

namespace Vigil.Sim.Concurrency;

/// <summary>Changes generated scenarios.</summary>
/// <param name="specification">The declaration.</param>
internal sealed class ScenarioMutator(Specification specification)
{
    /// <summary>Adds one to three time steps: before the threads, beside them, or after them.</summary>
    public static Scenario AddTimeSteps(Scenario scenario, int seed)
    {
        var maybe = Scenario.Calls([Operation.TimeStep], 0, 1, mayCancel: false);
        var scenarios =
            from before in maybe
            from after in maybe
            from beside in Scenario.Calls([Operation.TimeStep], before.Length + after.Length == 0 ? 1 : 0, 1, false)
            from index in Gen.Choose(Math.Min(1, scenario.Before.Length), scenario.Before.Length)
            select new Scenario(
            [
                [.. scenario.Before[..index], .. before, .. scenario.Before[index..]],
                .. scenario.Parts[1..^1],
                beside,
                [.. after, .. scenario.After],
            ]);
        return Parameter.Sample(scenarios, ~seed);
    }

    /// <summary>Changes the calls before or during a preemption, and generates new calls after the threads.</summary>
    public Scenario Mutate(Scenario scenario, ScenarioMutation mutation)
    {
        var (maxBefore, maxPerThread, maxAfter) = specification.MaxCalls;
        var all = specification.CalledOperations;
        var final = Array.FindAll(scenario.After, static call => call.Operation.IsFinal);
        var afterCount = final.Length > 0 ? 0 : maxAfter;
        var ofThread = Scenario.OfThread(all, mutation.Thread);
        var scenarios =
            from part in Gen.Elements(0, mutation.Thread)
            from calls in part == 0
                ? Change(scenario.Before, all, maxBefore)
                : Change(scenario.Parts[part], ofThread, maxPerThread)
            from after in Scenario.Calls(all, afterCount, afterCount, mayCancel: false)
            select scenario.With(part, calls).With(^1, [.. after, .. final]);
        return Parameter.Sample(scenarios, mutation.Seed);
    }

    /// <summary>Inserts a call, or replaces a call. Repeating an operation reaches deep states sooner.</summary>
    private static Gen<Call[]> Change(Call[] calls, Operation[] operations, int maxCalls)
    {
        if (maxCalls == 0)
        {
            return Gen.Constant(calls);
        }

        var used = calls.Length > 0 ? Array.ConvertAll(calls, static call => call.Operation) : operations;
        return
            from candidates in Gen.Elements(operations, operations, used)
            from added in Scenario.Calls(candidates, 1, 1, mayCancel: false)
            from replaces in Gen.Elements(false, false, false, calls.Length > 0)
            let removed = replaces || calls.Length >= maxCalls ? 1 : 0
            from index in Gen.Choose(0, calls.Length - removed)
            select (Call[])[.. calls[..index], .. added, .. calls[(index + removed)..]];
    }
}
