using FsCheck;
using FsCheck.Fluent;

namespace Vigil.Sim.Concurrency;

/// <summary>The calls of one execution: sequential calls, parallel threads, and more sequential calls.</summary>
/// <param name="Parts">The calls before the threads, the calls of each thread, and the calls after the threads.</param>
internal sealed record Scenario(Call[][] Parts)
{
    private static readonly Gen<int> Seeds = Gen.Choose(0, int.MaxValue - 1);

    /// <summary>The calls before the threads start.</summary>
    public Call[] Before => Parts[0];

    /// <summary>The calls of each thread that has calls.</summary>
    public Call[][] Threads => Array.FindAll(Parts[1..^1], static calls => calls.Length > 0);

    /// <summary>The calls after the threads have ended or are blocked.</summary>
    public Call[] After => Parts[^1];

    /// <summary>Generates the scenario for a seed.</summary>
    public static Scenario Generate(Specification specification, int seed)
    {
        var (maxBefore, maxPerThread, maxAfter) = specification.MaxCalls;
        var all = specification.CalledOperations;
        var final = FinalCalls(specification);

        // Half of the scenarios use only a few operations, so that these operations meet often.
        var few = Gen.Choose(2, 5).SelectMany(count => Gen.Elements(all).ArrayOf(count));

        // Calls after the threads may repair the state before a final operation reads it.
        var withAfter = Gen.Elements(true, final.Length == 0);
        var scenarios =
            from operations in Gen.OneOf(Gen.Constant(all), few)
            from hasThird in Gen.Elements(false, false, true)
            from hasAfter in withAfter
            from parts in Gen.CollectToArray<Call[]>(
            [
                Calls(operations, 0, maxBefore, mayCancel: true),
                Calls(OfThread(operations, 1), 1, maxPerThread, mayCancel: true),
                Calls(OfThread(operations, 2), 1, maxPerThread, mayCancel: true),
                Calls(hasThird ? OfThread(operations, 3) : [], 1, maxPerThread, mayCancel: true),
                Calls(hasAfter ? all : [], Math.Min(1, maxAfter), maxAfter, mayCancel: false),
            ])
            select new Scenario([.. parts[..^1], [.. parts[^1], .. final]]);
        return Parameter.Sample(scenarios, seed);
    }

    /// <summary>Lists the pairs of operations that can overlap, including an operation with itself.</summary>
    public static List<(Operation First, Operation Second)> Pairs(Specification specification)
    {
        var all = specification.CalledOperations;
        return
        [
            .. from first in all.Index()
               from second in all.Skip(first.Index)
               where first.Item.Thread is null || first.Item.Thread != second.Thread
               select first.Item.Thread > 1 || second.Thread == 1 ? (second, first.Item) : (first.Item, second),
        ];
    }

    /// <summary>Generates a scenario with two concurrent calls. State 0 is the state of a new instance.</summary>
    /// <param name="specification">The declaration.</param>
    /// <param name="number">The number of the state times the number of pairs, plus the index of the pair.</param>
    /// <param name="seed">The seed of the arguments and the sequential calls.</param>
    public static Scenario GeneratePair(Specification specification, int number, int seed)
    {
        var pairs = Pairs(specification);
        var (state, index) = Math.DivRem(number, pairs.Count);
        var all = specification.CalledOperations;
        var final = FinalCalls(specification);
        var maxBefore = state == 0 ? 0 : specification.MaxCalls.Before;
        var after = final.Length > 0 ? 0 : specification.MaxCalls.After;
        var parts = Parameter.Sample(
            Gen.CollectToArray<Call[]>(
            [
                Calls(all, Math.Min(state, maxBefore), maxBefore, mayCancel: false),
                Calls([pairs[index].First], 1, 1, mayCancel: state > 0),
                Calls([pairs[index].Second], 1, 1, mayCancel: state > 0),
                Calls(all, after, after, mayCancel: false),
            ]),
            seed);
        return new Scenario([.. parts[..^1], [.. parts[^1], .. final]]);
    }

    /// <summary>Lists simpler scenarios: with fewer calls, less concurrency, or simpler arguments.</summary>
    public IEnumerable<Scenario> Simpler() =>
        WithFewerCalls().Concat(WithLessConcurrency()).Concat(WithSimplerArguments()).Concat(WithShorterSetup());

    /// <summary>Selects the operations that a thread may call.</summary>
    public static Operation[] OfThread(Operation[] operations, int thread) =>
        Array.FindAll(operations, operation => (operation.Thread ?? thread) == thread);

    /// <summary>Replaces the calls of one part.</summary>
    public Scenario With(Index part, Call[] calls)
    {
        Call[][] parts = [.. Parts];
        parts[part] = calls;
        return new Scenario(parts);
    }

    private static Call[] FinalCalls(Specification specification) =>
        [.. from operation in specification.Operations where operation.IsFinal select new Call(operation, [], false)];

    private static Gen<Call[]> Calls(Operation[] operations, int min, int max, bool mayCancel)
    {
        if (operations.Length == 0)
        {
            return Gen.Constant<Call[]>([]);
        }

        var call =
            from operation in Gen.Elements(operations)
            from seeds in Seeds.ArrayOf(operation.Parameters.Length)
            from isCanceled in Gen.Elements(false, false, mayCancel && operation.IsCancelable)
            select new Call(
                operation,
                [.. operation.Parameters.Zip(seeds, static (parameter, seed) => new Argument(parameter, seed))],
                isCanceled);
        return Gen.Choose(min, max).SelectMany(count => call.ArrayOf(count));
    }

    private IEnumerable<Scenario> WithFewerCalls()
    {
        foreach (var (part, _) in Parts.Index().Where(static part => part.Item.Length > 1))
        {
            yield return With(part, []);
        }

        foreach (var (part, calls) in Parts.Index().Reverse())
        {
            for (var i = calls.Length - 1; i >= 0; i--)
            {
                yield return With(part, [.. calls[..i], .. calls[(i + 1)..]]);
            }
        }
    }

    private IEnumerable<Scenario> WithLessConcurrency()
    {
        foreach (var (part, calls) in Parts.Index())
        {
            foreach (var (i, call) in calls.Index().Where(static call => call.Item.IsCanceled))
            {
                yield return With(part, [.. calls[..i], call with { IsCanceled = false }, .. calls[(i + 1)..]]);
            }

            if (part > 0 && part < Parts.Length - 1 && calls.Length > 0)
            {
                yield return With(part, calls[1..]).With(0, [.. Before, calls[0]]);
                yield return With(part, calls[..^1]).With(^1, [calls[^1] with { IsCanceled = false }, .. After]);
            }
        }
    }

    /// <summary>Equal arguments change together, because a race often needs several calls with the same key.</summary>
    private IEnumerable<Scenario> WithSimplerArguments() =>
        from argument in Parts.SelectMany(static calls => calls).SelectMany(static call => call.Arguments)
        group argument by (argument.Parameter.Generator, argument.Text) into equal
        from simpler in equal.First().Parameter.SimplerThan(equal.First())
        select Replace(argument => equal.Contains(argument) ? simpler : argument);

    /// <summary>Leaves a local minimum such as <c>Add(2); Take()</c>, where two changes are needed at once.</summary>
    private IEnumerable<Scenario> WithShorterSetup() => Before.Length < 2
        ? []
        : With(0, Before[..^1]).WithSimplerArguments().Append(With(0, Before[..^2]));

    private Scenario Replace(Converter<Argument, Argument> replace) => new(Array.ConvertAll(
        Parts,
        calls => Array.ConvertAll(calls, call => call with { Arguments = Array.ConvertAll(call.Arguments, replace) })));
}
