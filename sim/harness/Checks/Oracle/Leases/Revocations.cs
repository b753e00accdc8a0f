using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>
/// The acknowledged revocations. At the revision of its response at the latest, no key may be attached to the lease.
/// </summary>
internal sealed class Revocations
{
    private readonly IReadOnlyList<Operation> _operations;
    private readonly Dictionary<long, List<int>> _byRevision = [];

    public Revocations(IReadOnlyList<Operation> operations)
    {
        _operations = operations;
        for (var i = 0; i < operations.Count; i++)
        {
            if (operations[i] is { Request: LeaseRevokeRequest, Outcome.Response: LeaseRevokeResponse response })
            {
                if (!_byRevision.TryGetValue(response.Revision, out var some))
                {
                    _byRevision.Add(response.Revision, some = []);
                }

                some.Add(i);
            }
        }
    }

    /// <summary>
    /// The first revocation that is violated at a revision, with the reason; null when there is none.
    /// </summary>
    public (int Operation, string Reason)? Broken(long revision, State state)
    {
        if (!_byRevision.TryGetValue(revision, out var revoked))
        {
            return null;
        }

        foreach (var operation in revoked)
        {
            var lease = ((LeaseRevokeRequest)_operations[operation].Request).Id;
            if (state.Live(KeyRange.All).FirstOrDefault(kv => kv.Lease == lease) is { } left)
            {
                return (operation,
                    $"{_operations[operation]} had taken effect by revision {revision}, but {left} still existed.");
            }
        }

        return null;
    }
}
