using Vigil.Sim.Engine;
using static Vigil.Sim.ModelChecker.Programs;
using Step = Vigil.Sim.ModelChecker.PairTable<Vigil.Sim.ModelChecker.Effect>.Entry;

namespace Vigil.Sim.ModelChecker;

/// <summary>Finds the effects that a cycle of fair actions might have, without looking at states.</summary>
/// <remarks>
/// On such a cycle, each slot returns to its value, and each operation belongs to a fair action that runs to its end.
/// In correct code, these conditions usually rule out every effect.
/// </remarks>
internal static class CyclicEffects
{
    /// <summary>Returns the effects that are left; null if no change is among them.</summary>
    public static PairTable<Effect>? Find(Programs programs)
    {
        var actions = programs.FairActions.Select(action => programs[action].Operation).ToHashSet();
        var steps = programs.Effects.Entries.Where(static step => step.Value.Next != Disabled).ToList();
        for (var before = -1; before != steps.Count;)
        {
            before = steps.Count;
            steps = OnCycles(programs, Reachable(programs, actions, steps));
            var possible = steps.Select(static step => step.First).ToHashSet();
            steps.RemoveAll(step => !OperationsOf(programs, step.Value.Next).All(possible.Contains));
        }

        var left = new PairTable<Effect>(isCache: false);
        steps.ForEach(step => left.Add(step.First, step.Second, step.Value));
        return steps.TrueForAll(step => programs.OperationOf(step.First).IsRead) ? null : left;
    }

    private static IEnumerable<int> OperationsOf(Programs programs, int program)
    {
        for (; program > Failed; program = programs[program].Rest)
        {
            yield return programs[program].Operation;
        }
    }

    /// <summary>Keeps the steps of the operations that some actions can lead to.</summary>
    private static List<Step> Reachable(Programs programs, HashSet<int> actions, List<Step> steps)
    {
        var byOperation = steps.ToLookup(static step => step.First, static step => step.Value.Next);
        var (reached, open) = (actions.ToHashSet(), new Stack<int>(actions));
        while (open.TryPop(out var operation))
        {
            foreach (var next in byOperation[operation].Distinct().SelectMany(next => OperationsOf(programs, next)))
            {
                if (reached.Add(next))
                {
                    open.Push(next);
                }
            }
        }

        return steps.FindAll(step => reached.Contains(step.First));
    }

    /// <summary>Keeps the reads, and the changes that other changes of their slot can undo.</summary>
    private static List<Step> OnCycles(Programs programs, List<Step> steps)
    {
        var kept = steps.FindAll(step => programs.OperationOf(step.First).IsRead);
        foreach (var changes in steps
            .Where(step => !programs.OperationOf(step.First).IsRead)
            .GroupBy(step => programs.OperationOf(step.First).Slot))
        {
            var targets = changes.ToLookup(static step => step.Second, static step => step.Value.Value);
            var count = 1 + changes.Max(static step => Math.Max(step.Second, step.Value.Value));
            var components = StrongComponents.Of(count, value => targets[value]);
            kept.AddRange(changes.Where(step => components[step.Second] == components[step.Value.Value]));
        }

        return kept;
    }
}
