using Grpc.Core;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Suites;

/// <summary>
/// Checks a client when the first of several servers stops responding and the others work. The silence may cost each
/// client one timeout; other calls waiting at that time must move on to another server.
/// </summary>
internal sealed class SilentServer(SimProcess client, Action<string> fail)
{
    /// <summary>
    /// Longer than a response takes. A call that started this recently may still have used the silent server, and one
    /// with less time left can't be retried elsewhere.
    /// </summary>
    private static readonly TimeSpan UnderWay = TimeSpan.FromMilliseconds(100);

    /// <summary>When the server stopped responding; null before.</summary>
    private long? _since;

    /// <summary>When the first call failed that had started after that; null before.</summary>
    private long? _failed;

    /// <summary>When the first lease renewal failed after that; null before.</summary>
    private long? _renewalFailed;

    /// <summary>Records that the server stops responding now.</summary>
    public void Begin() => _since = client.Clock.GetTimestamp();

    /// <summary>Checks a failed call.</summary>
    /// <param name="begin">When the call started.</param>
    /// <param name="isRenewal">Whether it is a lease renewal; renewals share a stream.</param>
    /// <param name="failure">The exception that ended it.</param>
    public void Failed(long begin, bool isRenewal, RpcException failure)
    {
        var now = client.Clock.GetTimestamp();
        if (_since is not { } since || client.Clock.GetElapsedTime(since, begin) <= UnderWay)
        {
            return;
        }

        if (isRenewal && client.Clock.GetElapsedTime(_renewalFailed ??= now, now) > UnderWay)
        {
            fail($"a renewal waited for a server that had already failed another renewal: {failure.Status}");
        }

        if (!isRenewal && begin > (_failed ??= now))
        {
            fail($"a call was sent to a server that had already failed another call: {failure.Status}");
        }
    }
}
