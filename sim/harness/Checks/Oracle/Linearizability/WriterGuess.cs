using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>
/// A hole for which the run guessed the writer: the state to backtrack to and the remaining candidates.
/// </summary>
/// <remarks>
/// Each failure comes with a conflict: the components of keys that explain it. Candidates outside the conflict would
/// fail in the same way and are skipped.
/// </remarks>
/// <param name="revision">The revision of the hole.</param>
/// <param name="before">The state before the hole.</param>
/// <param name="candidates">The candidates, in the order to try.</param>
/// <param name="components">The components of the candidates, and of those that only this state rules out.</param>
internal sealed class WriterGuess(
    long revision, State before, List<FillerClass> candidates, List<int> components)
{
    private readonly SortedSet<int> _conflict = [];
    private readonly List<IReadOnlyList<int>> _required = [];
    private bool _isConflictOpen;
    private int _next;

    /// <summary>The revision of the hole.</summary>
    public long Revision { get; } = revision;

    /// <summary>The state before the hole.</summary>
    public State Before { get; } = before;

    /// <summary>The class of the current candidate; null before the first.</summary>
    public FillerClass? Class { get; private set; }

    /// <summary>The operation that currently fills the hole; −1 before the first candidate.</summary>
    public int Operation { get; set; } = -1;

    /// <summary>
    /// Moves to the next candidate that may avoid the failures so far; false when there is none left.
    /// </summary>
    public bool MoveNext()
    {
        while (_next < candidates.Count)
        {
            Class = candidates[_next++];
            if (IsRequired(Class.Component))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>True when a different guess here could avoid a failure with this conflict.</summary>
    public bool Concerns(IReadOnlyList<int> conflict)
    {
        foreach (var component in components)
        {
            if (conflict.Contains(component))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Records why the current candidate failed.</summary>
    /// <param name="conflict">The conflicting components; null when any may be involved.</param>
    public void AddFailure(IReadOnlyList<int>? conflict)
    {
        if (conflict is null)
        {
            _isConflictOpen = true;
            return;
        }

        _conflict.UnionWith(conflict);
        if (Class is { } tried && !conflict.Contains(tried.Component))
        {
            _required.Add(conflict);
        }
    }

    /// <summary>
    /// The combined conflict when every candidate has failed: the components of their failures and of the candidates
    /// themselves. Null when any may be involved.
    /// </summary>
    public List<int>? WholeConflict()
    {
        if (_isConflictOpen)
        {
            return null;
        }

        foreach (var component in components)
        {
            if (IsRequired(component))
            {
                _conflict.Add(component);
            }
        }

        return [.. _conflict];
    }

    private bool IsRequired(int component)
    {
        foreach (var conflict in _required)
        {
            if (!conflict.Contains(component))
            {
                return false;
            }
        }

        return true;
    }
}
