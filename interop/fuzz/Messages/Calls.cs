using Google.Protobuf.Reflection;

namespace Vigil.Interop.Fuzz.Messages;

/// <summary>A method that can be called at a port.</summary>
/// <param name="Path">The path of the HTTP/2 request.</param>
/// <param name="Request">The type of its requests.</param>
internal sealed record Call(string Path, MessageDescriptor Request)
{
    private static readonly string[] Endless = ["/etcdserverpb.Watch/Watch", "/grpc.health.v1.Health/Watch"];

    /// <summary>All methods for clients.</summary>
    public static IReadOnlyList<Call> OfClients { get; } =
    [
        .. Of(Api.KV.Descriptor), .. Of(Api.Watch.Descriptor), .. Of(Api.Lease.Descriptor),
        .. Of(Api.Maintenance.Descriptor), .. Of(Api.Cluster.Descriptor), .. Of(Api.Auth.Descriptor),
        .. Of(Grpc.Health.V1.Health.Descriptor),
    ];

    /// <summary>All methods for members.</summary>
    public static IReadOnlyList<Call> OfPeers { get; } = [.. Of(Api.Peers.Peer.Descriptor)];

    /// <summary>Whether the server always ends the call by itself.</summary>
    public bool Ends => !Endless.Contains(Path);

    /// <summary>Whether a valid request could stop a member; see <see cref="Harmless"/>.</summary>
    public bool IsSharp => Harmless.IsSharp(Request);

    private static IEnumerable<Call> Of(ServiceDescriptor service) =>
        service.Methods.Select(method => new Call($"/{service.FullName}/{method.Name}", method.InputType));
}
