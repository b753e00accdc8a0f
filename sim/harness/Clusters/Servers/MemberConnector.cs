using Grpc.Core;
using Grpc.Core.Interceptors;
using Vigil.Replica;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>Connects a simulated member to others by the host in their peer URL, which is the process name.</summary>
/// <param name="network">The network that connects the members.</param>
/// <param name="process">The member's own process.</param>
/// <param name="plan">The backoff between connection attempts, and where to report violations.</param>
internal sealed class MemberConnector(SimNetwork network, SimProcess process, ClusterPlan plan) : IPeerConnector
{
    public static string UrlOf(string name) => $"http://{name}:2380";

    public CallInvoker Connect(Api.Member member) => network
        .Connect(process, new Uri(member.PeerURLs[0]).Host)
        .Intercept(new ConnectionPace(process, plan.Node.TickInterval, plan.OnBroken));
}
