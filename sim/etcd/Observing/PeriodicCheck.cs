using Vigil.Api;
using Vigil.Client;

namespace Vigil.Sim.Etcd;

/// <summary>Recognizes the calls with which Vigil.Client checks the member of one watch stream.</summary>
/// <remarks>
/// A check counts a watched key at a fixed interval, and the first check also asks for the version. At most one call
/// matches each of these. If that call is the program's own, the search aims at the identical call of the check.
/// </remarks>
/// <param name="openedAt">The virtual time at which the stream was opened.</param>
/// <param name="isWatched">Whether the stream has a watch of a key.</param>
internal sealed class PeriodicCheck(TimeSpan openedAt, Func<Model.Blob, bool> isWatched)
{
    private static readonly TimeSpan Interval = new VigilClientOptions().WatchCheckInterval;

    /// <summary>Allows for the latency of the calls.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(1);

    private TimeSpan? _checkedAt;
    private bool _hasAskedForVersion;

    /// <summary>Records a request to the stream's member, and returns whether it belongs to the check.</summary>
    public bool Record(object? request, TimeSpan now)
    {
        if (request is StatusRequest)
        {
            var isFirst = !_hasAskedForVersion;
            _hasAskedForVersion = true;
            return isFirst && now - _checkedAt <= Tolerance;
        }

        var isCheck = request is RangeRequest { CountOnly: true, RangeEnd.IsEmpty: true, Revision: 0 } count
            && (now - (_checkedAt ?? openedAt) - Interval).Duration() <= Tolerance
            && isWatched(Harness.ModelMapping.FromApi(count.Key));
        _checkedAt = isCheck ? now : _checkedAt;
        return isCheck;
    }
}
