using System.Runtime.CompilerServices;
using Google.Protobuf;

namespace Vigil.Client.Namespaces;

/// <summary>
/// The servers of another client, with all keys under a prefix. Both clients share the knowledge of failed servers.
/// </summary>
internal sealed class NamespacedEndpoints(IEndpoints servers, ByteString prefix) : IEndpoints
{
    private readonly NamespaceKeys _keys = new(prefix);
    private readonly ConditionalWeakTable<Endpoint, Endpoint> _views = [];

    /// <summary>The prefix of the keys on the server, which includes that of an outer namespace.</summary>
    public ByteString Prefix { get; } =
        servers is NamespacedEndpoints outer ? ByteString.CopyFrom([.. outer.Prefix, .. prefix]) : prefix;

    public int Count => servers.Count;

    public Endpoint Take() => _views.GetValue(
        servers.Take(), server => new Endpoint(new NamespaceInvoker(server.Invoker, _keys), server.Address, server));

    public void Leave(Endpoint failed) => servers.Leave(failed.Origin ?? failed);
}
