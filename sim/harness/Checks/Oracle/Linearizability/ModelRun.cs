using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>
/// The part of the linearizability check that depends on keys: runs the writes through the model in revision
/// order, fills holes with unknown writes, and compares every response.
/// </summary>
/// <remarks>
/// The search is exact: if it fails, no assignment of unknown writes explains the responses. Acknowledged operations
/// are never guessed, and a mismatch backtracks directly to the latest guess that can have caused it.
/// </remarks>
internal sealed class ModelRun
{
    private readonly IReadOnlyList<Operation> _operations;
    private readonly RevisionSweep _sweep;
    private readonly Fillers? _fillers;
    private readonly WatchEvidence? _watches;
    private readonly RefusalQueue _refusals;
    private readonly ReadsByRevision _reads;
    private readonly Revocations _revocations;
    private readonly IReadOnlyList<Change>[] _changes;
    private readonly int[] _writers;
    private readonly Stack<WriterGuess> _guesses = [];
    private readonly List<(long Revision, int Operation)> _pinned = [];
    private readonly long _maxSearchSteps;
    private State _state;
    private long _revision = 1;
    private long _frontier;
    private ModelRunFailure? _furthest;

    public ModelRun(
        IReadOnlyList<Operation> operations,
        RevisionSweep sweep,
        WatchEvidence? watches,
        bool isFinal,
        long maxSearchSteps,
        bool mayLeaveKeys)
    {
        _operations = operations;
        _sweep = sweep;
        _state = State.TrustingLeases(LeaseGrants.Repeated(operations));
        _watches = sweep.Holes > 0 ? watches : null;
        _fillers = sweep.Holes > 0 ? new Fillers(operations, sweep, watches ?? new WatchEvidence([], 0)) : null;
        _refusals = new RefusalQueue(operations, sweep, isFinal);
        _reads = new ReadsByRevision(operations, sweep);
        _revocations = mayLeaveKeys ? new Revocations([]) : new Revocations(operations);
        _changes = new IReadOnlyList<Change>[sweep.LastRevision + 1];
        Array.Fill(_changes, []);
        _writers = (int[])sweep.WriteAt.Clone();
        _maxSearchSteps = maxSearchSteps + (10L * operations.Count);
    }

    /// <summary>The number of model steps spent on revisions that had been reached before.</summary>
    public long SearchSteps { get; private set; }

    /// <summary>True when the search was abandoned at its step limit.</summary>
    public bool IsUndecided { get; private set; }

    /// <summary>The number of unknown writes that created a revision.</summary>
    public int Applied => _sweep.Holes;

    /// <summary>Runs all revisions.</summary>
    /// <returns>The mismatch that stopped the search; null when all is explained or the result is undecided.</returns>
    public ModelRunFailure? Run()
    {
        var failure = CheckState();
        while (true)
        {
            if (failure is null)
            {
                if (_revision == _sweep.LastRevision)
                {
                    return null;
                }

                _revision++;
                failure = Advance();
                continue;
            }

            Remember(failure);
            if (!TryAgain(failure))
            {
                return IsUndecided ? null : _furthest;
            }

            failure = null;
        }
    }

    /// <summary>The order that was found. Valid only after <see cref="Run"/> returned no failure.</summary>
    public CertifiedOrder Order() => new(_changes, _writers);

    private ModelRunFailure? Advance()
    {
        var writer = _sweep.WriteAt[_revision];
        if (writer >= 0)
        {
            return Write(writer);
        }

        if (_fillers is null)
        {
            throw new InvalidOperationException("A revision is missing, and no write can fill it.");
        }

        var pinned = _fillers.PinnedAt(_revision);
        if (pinned >= 0)
        {
            return WritePinned(_fillers, pinned);
        }

        var guess = _fillers.CandidatesAt(_revision, _state);
        var isUnobserved = _fillers.PairsAt(_revision) is null && _fillers.CreatedAt(_revision) is null;
        return _sweep.MaxSkipped > 0 && isUnobserved ? Skip(_fillers, guess) : Guess(_fillers, guess);
    }

    /// <summary>Guesses first that the store has skipped the revision. Backtracking tries the writes.</summary>
    private ModelRunFailure? Skip(Fillers fillers, WriterGuess guess)
    {
        _guesses.Push(guess);
        _state = _state.Written(_state.Newest, _state.Keys);
        (_writers[_revision], _changes[_revision]) = (-1, []);
        return CheckState() ?? CheckLaterPairs(fillers);
    }

    /// <summary>Before its first write, a transaction can report any of the revisions that its store skips.</summary>
    private static Response WithoutInnerRevisions(Response response) => response is TxnResponse txn
        ? txn with { Responses = [.. txn.Responses.Select(one => WithoutInnerRevisions(one) with { Revision = 0 })] }
        : response;

    private ModelRunFailure? Write(int operation)
    {
        var (request, response) = (_operations[operation].Request, _operations[operation].Outcome.Response);
        var result = Step(request);
        response = response is not null && _sweep.MaxSkipped > 0 ? WithoutInnerRevisions(response) : response;
        if (response is null || result.Changes.Count == 0
            || !ResponseMatch.IsEqual(request, result.Response, response, out var key))
        {
            return Wrong(operation, result.Response, null);
        }

        _state = result.Next;
        _changes[_revision] = result.Changes;
        return CheckState();
    }

    private ModelRunFailure? WritePinned(Fillers fillers, int operation)
    {
        if (fillers.IsUsed[operation])
        {
            var text = $"{_operations[operation]} was called once, but its write was observed at two revisions.";
            return new ModelRunFailure { Revision = _revision, Operation = operation, Reason = text, Keys = [] };
        }

        if (_sweep.Earliest[operation] >= _revision)
        {
            var text = $"The write of {_operations[operation]} was observed at revision {_revision}, though revision "
                + $"{_sweep.Earliest[operation]} had been returned before it was called.";
            return new ModelRunFailure { Revision = _revision, Operation = operation, Reason = text, Keys = [] };
        }

        var result = Step(_operations[operation].Request);
        if (!Fits(result.Changes))
        {
            var text = $"Revision {_revision} was attributed to {_operations[operation]}, which can't have "
                + $"written that there: {ResponseText.Of(result.Response)}.";
            return Wrong(operation, result.Response, text);
        }

        fillers.Use(operation);
        _pinned.Add((_revision, operation));
        _writers[_revision] = operation;
        _state = result.Next;
        _changes[_revision] = result.Changes;
        return CheckState();
    }

    private ModelRunFailure? Guess(Fillers fillers, WriterGuess guess)
    {
        while (guess.MoveNext())
        {
            if (guess.Class is not { } from || fillers.Take(from, guess.Revision) is var operation && operation < 0)
            {
                continue;
            }

            _revision = guess.Revision;
            _state = guess.Before;
            var result = Step(_operations[operation].Request);
            if (Fits(result.Changes))
            {
                guess.Operation = operation;
                _writers[_revision] = operation;
                _state = result.Next;
                _changes[_revision] = result.Changes;
                if ((CheckState() ?? CheckLaterPairs(fillers)) is not { } failure)
                {
                    _guesses.Push(guess);
                    return null;
                }

                Remember(failure);
                guess.AddFailure(ConflictOf(failure));
                _refusals.TakeBack(guess.Revision);
            }

            fillers.GiveBack(from, operation);
        }

        return new ModelRunFailure
        {
            Revision = guess.Revision,
            Reason = NoWriter(fillers, guess.Revision),
            Exhausted = guess,
        };
    }

    /// <summary>Backtracks to the latest guess that can have caused the failure, and guesses again.</summary>
    private bool TryAgain(ModelRunFailure failure)
    {
        var conflict = ConflictOf(failure);
        while (_fillers is not null && _guesses.TryPop(out var guess))
        {
            TakeBack(_fillers, guess);
            if (conflict is not null && !guess.Concerns(conflict))
            {
                continue;
            }

            if (SearchSteps > _maxSearchSteps)
            {
                IsUndecided = true;
                return false;
            }

            guess.AddFailure(conflict);
            if (Guess(_fillers, guess) is not { } exhausted)
            {
                return true;
            }

            Remember(exhausted);
            conflict = ConflictOf(exhausted);
        }

        return false;
    }

    private void TakeBack(Fillers fillers, WriterGuess guess)
    {
        _refusals.TakeBack(guess.Revision);
        while (_pinned.Count > 0 && _pinned[^1].Revision > guess.Revision)
        {
            fillers.GiveBack(_pinned[^1].Operation);
            _pinned.RemoveAt(_pinned.Count - 1);
        }

        if (guess.Class is { } from)
        {
            fillers.GiveBack(from, guess.Operation);
        }
    }

    /// <summary>
    /// True when a write explains the pairs that were observed with this revision, and the keys that were later
    /// observed to have been created by it. The latter would fail anyway, but only after a search of what follows.
    /// </summary>
    private bool Fits(IReadOnlyList<Change> changes)
    {
        if (changes.Count == 0)
        {
            return false;
        }

        foreach (var pair in _fillers?.PairsAt(_revision) ?? [])
        {
            var isFound = false;
            for (var i = 0; i < changes.Count; i++)
            {
                isFound |= changes[i].Kv.Equals(pair);
            }

            if (!isFound)
            {
                return false;
            }
        }

        foreach (var key in _fillers?.CreatedAt(_revision) ?? [])
        {
            if (!changes.Any(change => change.Kv.IsCreate && change.Kv.Key == key))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Rejects a guess that would fail anyway, but only after a search of the holes that follow.</summary>
    private ModelRunFailure? CheckLaterPairs(Fillers fillers)
    {
        if (fillers.FindUnreachable(_state) is not { } pair)
        {
            return null;
        }

        var reason = $"{pair} was observed, but the writes up to revision {_revision} can't lead to that version.";
        return new ModelRunFailure { Revision = _revision, Reason = reason, Keys = [pair.Key] };
    }

    /// <summary>Checks everything that was observed at the current revision, except its write.</summary>
    private ModelRunFailure? CheckState()
    {
        if (_watches is not null)
        {
            var keys = new List<Blob>();
            if (!_watches.Agrees(_revision, _changes[_revision], keys))
            {
                var text = $"The events that watches delivered for revision {_revision} are not what was written.";
                return new ModelRunFailure { Revision = _revision, Reason = text, Keys = keys };
            }
        }

        foreach (var operation in _reads.At(_revision))
        {
            var (request, response) = (_operations[operation].Request, _operations[operation].Outcome.Response);
            var result = Step(request);
            if (response is null || result.Changes.Count > 0
                || !ResponseMatch.IsEqual(request, result.Response, response, out _))
            {
                return Wrong(operation, result.Response, null);
            }
        }

        if (_revocations.Broken(_revision, _state) is { } broken)
        {
            return new ModelRunFailure { Revision = _revision, Operation = broken.Operation, Reason = broken.Reason };
        }

        var refused = _refusals.Settle(_state);
        if (refused < 0 && _revision == _sweep.LastRevision && _refusals.HasUnsettled
            && !new TailSearch(_operations, _sweep, _refusals, _fillers?.IsUsed).IsExplained(_state))
        {
            refused = _refusals.FirstUnsettled;
        }

        if (refused < 0)
        {
            return null;
        }

        var reason = $"{_operations[refused]} was rejected, but a rejection is not correct at any possible revision.";
        return new ModelRunFailure { Revision = _revision, Operation = refused, Reason = reason };
    }

    private StepResult Step(Request request)
    {
        if (_revision <= _frontier)
        {
            SearchSteps++;
        }

        return _state.Step(request);
    }

    private ModelRunFailure Wrong(int operation, Response expected, string? reason)
    {
        var request = _operations[operation].Request;
        var keys = new List<Blob>(1);
        var isList = RequestKeys.Collect(request, keys);
        if (!isList)
        {
            keys.Clear();
            if (_operations[operation].Outcome.Response is { } actual)
            {
                ResponseMatch.IsEqual(request, expected, actual, out var key);
                if (key is { } one)
                {
                    keys.Add(one);
                    isList = true;
                }
            }
        }

        return new ModelRunFailure
        {
            Revision = _revision,
            Operation = operation,
            Expected = expected,
            Reason = reason,
            Keys = isList ? keys : null,
        };
    }

    /// <summary>The components that suffice to explain a failure; null when any guess may have caused it.</summary>
    private List<int>? ConflictOf(ModelRunFailure failure)
    {
        if (_fillers is null || _fillers.HasRanges)
        {
            return null;
        }

        if (failure.Exhausted is { } guess)
        {
            return guess.WholeConflict();
        }

        if (failure.Keys is not { } keys)
        {
            return null;
        }

        var components = new List<int>(keys.Count);
        foreach (var key in keys)
        {
            components.Add(_fillers.ComponentOf(key));
        }

        return components;
    }

    private void Remember(ModelRunFailure failure)
    {
        _frontier = Math.Max(_frontier, failure.Revision);
        if (_furthest is null || failure.Revision > _furthest.Revision)
        {
            _furthest = failure;
        }
    }

    private static string NoWriter(Fillers fillers, long revision)
    {
        var seen = fillers.PairsAt(revision) is { Count: > 0 } pairs ? $" ({string.Join("; ", pairs)})" : "";
        return $"Revision {revision} was written{seen}, but no client sent a request that can have done that.";
    }
}
