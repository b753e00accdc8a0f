using Grpc.Core;

namespace Vigil.Server;

/// <summary>The error for an etcd call that Vigil does not support.</summary>
internal static class NotServed
{
    public static RpcException For(ServerCallContext context) =>
        new(new Status(StatusCode.Unimplemented, $"vigil: {context.Method} is not supported by this version"));
}
