using Grpc.Core;
using Vigil.Api;

namespace Vigil.Client;

/// <summary>Reassembles a watch response that the server split into fragments.</summary>
internal sealed class Fragments(int maxBytes)
{
    private WatchResponse? _whole;
    private long _bytes;

    /// <summary>Adds a response from the stream.</summary>
    /// <returns>The complete response; null while fragments are missing.</returns>
    /// <exception cref="RpcException">The fragments exceed the size limit.</exception>
    public WatchResponse? Add(WatchResponse part)
    {
        if (_whole is null && !part.Fragment)
        {
            return part;
        }

        _bytes += part.CalculateSize();
        if (_bytes > maxBytes)
        {
            throw new RpcException(new Status(
                StatusCode.ResourceExhausted,
                $"A watch response in fragments is larger than {maxBytes} bytes; raise FragmentedBytesMax."));
        }

        if (_whole is null)
        {
            _whole = part;
        }
        else
        {
            _whole.Events.Add(part.Events);
        }

        return part.Fragment ? null : Take(_whole);
    }

    /// <summary>Discards the fragments of a stream that broke within a response.</summary>
    public void Clear()
    {
        _whole = null;
        _bytes = 0;
    }

    private WatchResponse Take(WatchResponse whole)
    {
        whole.Fragment = false;
        Clear();
        return whole;
    }
}
