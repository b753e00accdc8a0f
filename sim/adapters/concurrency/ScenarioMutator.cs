using Vigil.Sim.Engine;
using Vigil.Sim.RaceFinder;

namespace Vigil.Sim.Concurrency;

/// <summary>Makes one random change to a generated scenario.</summary>
/// <remarks>Each execution repeats all mutations of its scenario. FsCheck is too slow for that.</remarks>
/// <param name="seed">The seed of the change.</param>
internal sealed class ScenarioMutator(int seed)
{
    private readonly RandomWalk _chance = new((ulong)seed);

    /// <summary>Changes the calls before or during a preemption, and replaces the later calls.</summary>
    public static Scenario Mutate(Specification specification, Scenario scenario, ScenarioMutation mutation)
    {
        var mutator = new ScenarioMutator(mutation.Seed);
        var (maxBefore, maxPerThread, maxAfter) = specification.MaxCalls;
        var all = specification.CalledOperations;
        var (part, operations, maxCalls) = mutator.Draw(2) == 0
            ? (0, all, maxBefore)
            : (mutation.Thread, Scenario.OfThread(all, mutation.Thread), maxPerThread);
        var changed = scenario.With(part, mutator.Change(scenario.Parts[part], operations, maxCalls));
        var hasFinal = Array.Exists(scenario.After, static call => call.Operation.IsFinal);
        return hasFinal
            ? changed
            : changed.With(^1, [.. Enumerable.Range(0, maxAfter).Select(_ => mutator.NewCall(all))]);
    }

    /// <summary>Adds one to three time steps: before the threads, beside them, or after them.</summary>
    public Scenario AddTimeSteps(Scenario scenario)
    {
        var (before, after) = (TimeSteps(Draw(2)), TimeSteps(Draw(2)));
        var beside = TimeSteps(before.Length + after.Length == 0 ? 1 : Draw(2));

        // Time that passes before the first call rarely changes anything.
        var index = scenario.Before is [] ? 0 : 1 + Draw(scenario.Before.Length);
        return new Scenario(
        [
            [.. scenario.Before[..index], .. before, .. scenario.Before[index..]],
            .. scenario.Parts[1..^1],
            beside,
            [.. after, .. scenario.After],
        ]);

        Call[] TimeSteps(int count) => count == 0 ? [] : [NewCall([Operation.TimeStep])];
    }

    private int Draw(int bound) => _chance.Choose(ChoiceKind.Workload, "", bound);

    private Call NewCall(Operation[] operations)
    {
        var operation = operations[Draw(operations.Length)];
        var arguments = Array.ConvertAll(operation.Parameters, one => new Argument(one, Draw(int.MaxValue)));
        return new Call(operation, arguments, IsCanceled: false);
    }

    /// <summary>Inserts a call, or replaces a call. Repeating an operation reaches deep states sooner.</summary>
    private Call[] Change(Call[] calls, Operation[] operations, int maxCalls)
    {
        if (maxCalls == 0)
        {
            return calls;
        }

        var repeats = calls.Length > 0 && Draw(3) == 0;
        var added = NewCall(repeats ? Array.ConvertAll(calls, static call => call.Operation) : operations);
        var removed = calls.Length >= maxCalls || (calls.Length > 0 && Draw(4) == 0) ? 1 : 0;
        var index = Draw(calls.Length - removed + 1);
        return [.. calls[..index], added, .. calls[(index + removed)..]];
    }
}
