using Grpc.Core;

namespace Vigil.Api;

/// <summary>The header with which a write that leads to deletes asks for room in a full store.</summary>
/// <remarks>A consumer needs a lease and a hold before it can remove an item. etcd ignores the header.</remarks>
internal static class SpaceReserve
{
    private const string Key = "vigil-space";
    private const string Value = "reserve";

    public static Metadata AddTo(Metadata? headers) => [.. headers ?? [], new(Key, Value)];

    public static bool IsAskedBy(ServerCallContext call) => call.RequestHeaders.GetValue(Key) == Value;
}
