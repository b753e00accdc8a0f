using Grpc.Core;
using Vigil.Client;
using Vigil.Client.Hosting;

namespace Vigil.Sim.Etcd;

/// <summary>Creates production clients on simulated machines, where .NET's sockets and clock are simulated.</summary>
internal static class SocketClients
{
    public static TimeProvider Clock => TimeProvider.System;

    public static VigilClient Connect(IReadOnlyList<string> urls, VigilClientOptions options) =>
        VigilChannel.Connect(urls, options, new VigilChannelOptions());

    public static CallInvoker Open(string url) =>
        VigilChannel.Open(url, new VigilChannelOptions(), new ClientTls(new VigilTlsOptions(), null))
            .CreateCallInvoker();
}
