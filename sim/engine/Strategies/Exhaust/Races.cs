using System.Collections;
using Vigil.Seams;

namespace Vigil.Sim.Engine;

/// <summary>Finds the pairs of steps in an execution that could have occurred in the opposite order.</summary>
/// <remarks>
/// Source sets (Abdulla, Aronis, Jonsson, Sagonas 2014): where the first step of such a pair was chosen, the search
/// has to try one of the steps with which an execution can begin that has the second step first.
/// </remarks>
internal sealed class Races
{
    private readonly IReadOnlyList<TakenStep> _steps;
    private readonly BitArray[] _before;
    private readonly Dictionary<StepId, int> _places = [];
    private readonly Dictionary<int, (int Writer, List<int> Readers)> _trails = [];

    private Races(IReadOnlyList<TakenStep> steps)
    {
        _steps = steps;
        _before = new BitArray[steps.Count];
    }

    /// <summary>Adds the steps that remain to be tried to the nodes of an execution.</summary>
    /// <param name="steps">The steps of the execution.</param>
    /// <param name="notTaken">
    /// The enabled steps that were not taken, each with the index of the step after which it counts. They must also
    /// be tried before the steps that they conflict with.
    /// </param>
    public static void AddTo(
        IReadOnlyList<TakenStep> steps, IReadOnlyList<(int After, TakenStep Step)> notTaken)
    {
        var races = new Races(steps);
        var epochStart = 0;
        var left = 0;
        for (var place = 0; place < steps.Count; place++)
        {
            if (place > 0 && steps[place].Step.Epoch != steps[place - 1].Step.Epoch)
            {
                // Time has advanced: all steps before that precede all steps after it.
                epochStart = place;
                races._trails.Clear();
            }

            races.Add(place, steps[place], epochStart);
            for (; left < notTaken.Count && (notTaken[left].After <= place || place == steps.Count - 1); left++)
            {
                races.Add(place + 1, notTaken[left].Step, epochStart);
            }
        }
    }

    /// <summary>Finds the races of a step. A step that was not taken leaves no trail for later ones.</summary>
    private void Add(int place, TakenStep taken, int epochStart)
    {
        var isTaken = place < _steps.Count && ReferenceEquals(_steps[place], taken);
        var awaited = new List<int>();
        var conflicting = FindConflicting(place, taken, awaited, isTaken);
        var needed = new List<int>([.. conflicting, .. awaited]);

        var cause = _places.GetValueOrDefault(taken.Step.Cause, -1);
        if (cause >= epochStart)
        {
            needed.Add(cause);
        }

        var before = new BitArray(place);
        foreach (var other in needed)
        {
            _before[other].Length = place;
            before.Or(_before[other]);
            _before[other].Length = other;
            before[other] = true;
        }

        if (isTaken)
        {
            _before[place] = before;
            _places[taken.Step.Id] = place;
        }

        foreach (var first in conflicting.Distinct())
        {
            var isImmediate = first != cause && !awaited.Contains(first)
                && !needed.Exists(other => other != first && first < other && _before[other][first]);
            if (isImmediate && _steps[first].Node is { } node)
            {
                Reverse(node, first, place, taken.Step.Id, before);
            }
        }
    }

    /// <summary>
    /// Finds the earlier steps that conflict with it but could have come later, and those that it
    /// <paramref name="awaited"/>.
    /// </summary>
    private List<int> FindConflicting(int place, TakenStep taken, List<int> awaited, bool isTaken)
    {
        var found = new List<int>();
        foreach (var footprint in taken.Touched)
        {
            if (!_trails.TryGetValue(footprint.Resource, out var trail))
            {
                trail = (-1, []);
            }

            var into = footprint.Waits ? awaited : found;
            if (trail.Writer >= 0)
            {
                into.Add(trail.Writer);
            }

            if (footprint.Writes)
            {
                into.AddRange(trail.Readers);
                trail = (place, []);
            }
            else if (isTaken)
            {
                trail.Readers.Add(place);
            }

            if (isTaken)
            {
                _trails[footprint.Resource] = trail;
            }
        }

        return found;
    }

    private void Reverse(Node node, int first, int place, StepId second, BitArray beforeSecond)
    {
        var others = new List<int>();
        for (var i = first + 1; i < place; i++)
        {
            if (!_before[i][first])
            {
                others.Add(i);
            }
        }

        var initial = new List<StepId>();
        foreach (var candidate in others)
        {
            if (!others.Exists(other => other < candidate && _before[candidate][other]))
            {
                initial.Add(_steps[candidate].Step.Id);
            }
        }

        // The second step comes after the first in this execution, but does not depend on it.
        if (!others.Exists(other => beforeSecond[other]))
        {
            initial.Add(second);
        }

        if (initial.Exists(node.Backtrack.Contains))
        {
            return;
        }

        var possible = initial.Find(step => node.Enabled.Contains(step));
        Invariant.Holds(possible != default, "No initial event was found for a race.");
        node.Backtrack.Add(possible);
    }
}
