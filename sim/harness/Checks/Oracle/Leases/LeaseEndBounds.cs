using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>
/// Upper bounds on the revisions at which leases ended: an ID that is granted again must have been free by then.
/// </summary>
internal sealed class LeaseEndBounds
{
    /// <summary>The grants that were not refused, by lease ID.</summary>
    private readonly Dictionary<long, List<Operation>> _grants = [];

    public LeaseEndBounds(IReadOnlyList<Operation> operations)
    {
        for (var i = 0; i < operations.Count; i++)
        {
            if (operations[i] is { Request: LeaseGrantRequest grant, Outcome.Error: null })
            {
                if (!_grants.TryGetValue(grant.Id, out var grants))
                {
                    _grants.Add(grant.Id, grants = []);
                }

                grants.Add(operations[i]);
            }
        }
    }

    /// <summary>
    /// The last revision that an operation can have created, inclusive; the maximum for operations that end no lease.
    /// </summary>
    public long Of(Operation operation)
    {
        if (operation.Request is not LeaseRevokeRequest revoke)
        {
            return long.MaxValue;
        }

        if (operation.IsOfClient)
        {
            // An operation without a response may still be pending and end a later grant.
            return operation.Outcome is { IsOk: true, Response: { } answer } ? answer.Revision : long.MaxValue;
        }

        var latest = long.MaxValue;
        var grants = _grants.GetValueOrDefault(revoke.Id, []);
        foreach (var grant in grants)
        {
            if (grant.Invoked > operation.Invoked && grant.Outcome.Response is { } granted
                && grants.TrueForAll(before => IsDone(before, operation, grant)))
            {
                latest = Math.Min(latest, granted.Revision);
            }
        }

        return latest;
    }

    /// <summary>
    /// Whether <paramref name="before"/> returned before the next grant was called, or can't be the one that ended.
    /// </summary>
    private static bool IsDone(Operation before, Operation end, Operation next) =>
        before.Invoked > end.Invoked || (before.Outcome.IsOk && before.Returned < next.Invoked);
}
