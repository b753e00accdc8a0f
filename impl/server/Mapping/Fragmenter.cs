using Google.Protobuf;
using Vigil.Api;

namespace Vigil.Server.Mapping;

/// <summary>
/// Splits watch responses above <see cref="ServerLimits.FragmentBytes"/> between events. This is the only case in
/// which one revision may be split over several responses. Source: etcd <c>api/v3rpc/watch.go</c>.
/// </summary>
internal static class Fragmenter
{
    /// <summary>The fragments in order; all but the last one are marked as incomplete.</summary>
    /// <param name="whole">The response, which is returned unchanged if it is small enough.</param>
    /// <param name="maxBytes">The maximum size of a fragment in bytes; a single event may exceed it.</param>
    public static IEnumerable<WatchResponse> Cut(WatchResponse whole, int maxBytes)
    {
        if (whole.CalculateSize() <= maxBytes)
        {
            yield return whole;
            yield break;
        }

        var part = Part(whole);
        var empty = part.CalculateSize();
        var bytes = empty;
        foreach (var change in whole.Events)
        {
            var changeBytes = SizeOf(change);
            if (part.Events.Count > 0 && bytes + changeBytes > maxBytes)
            {
                yield return part;
                part = Part(whole);
                bytes = empty;
            }

            part.Events.Add(change);
            bytes += changeBytes;
        }

        part.Fragment = false;
        yield return part;
    }

    /// <summary>The size of an event in its response, including its length and field number.</summary>
    private static int SizeOf(Api.Event change) =>
        CodedOutputStream.ComputeTagSize(WatchResponse.EventsFieldNumber)
        + CodedOutputStream.ComputeMessageSize(change);

    /// <summary>Marked as incomplete from the start, since the mark takes up space too.</summary>
    private static WatchResponse Part(WatchResponse whole) =>
        new() { Header = whole.Header, WatchId = whole.WatchId, Fragment = true };
}
