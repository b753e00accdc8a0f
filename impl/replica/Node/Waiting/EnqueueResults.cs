using Vigil.Api;

namespace Vigil.Replica;

/// <summary>Converts results to the errors that clients get.</summary>
internal static class EnqueueResults
{
    /// <exception cref="Grpc.Core.RpcException">The item was not added.</exception>
    public static void ThrowIfRejected(this EnqueueResult result)
    {
        if (result != EnqueueResult.Taken)
        {
            throw (result == EnqueueResult.Full ? EtcdErrors.RequestTooManyRequests : EtcdErrors.Stopped).ToException();
        }
    }
}
