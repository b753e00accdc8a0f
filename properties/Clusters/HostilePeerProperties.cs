using Vigil.Properties.Support;
using Vigil.Sim.Harness;
using Vigil.Sim.Strategies;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;
using Xunit;

namespace Vigil.Properties.Clusters;

/// <summary>
/// An attacker at the peer port breaks no law: with impossible or replayed messages in any cluster, and with
/// plausible ones in clusters with a peer secret.
/// </summary>
[Trait("Category", "Long")]
public sealed class HostilePeerProperties
{
    private const int Executions = 300;

    [Theory]
    [InlineData(0, false)]
    [InlineData(100, false)]
    [InlineData(0, true)]
    [InlineData(100, true)]
    public void An_attacker_at_the_peer_port_violates_no_property(int secretPercent, bool amongOthers)
    {
        var scope = DeliberateBugs.ScopeFor("TrustRoles").With(Feature.PeerSecret, secretPercent);
        var faults = amongOthers
            ? scope.Faults with
            {
                Kinds =
                [
                    FaultKind.HostilePeer, FaultKind.Restart, FaultKind.PeerPartition, FaultKind.PowerCut,
                    FaultKind.LeaderMove, FaultKind.PeerReset, FaultKind.MemberChange,
                ],
                DurationsMs = [500, 3_000, 20_000],
            }
            : scope.Faults;
        var setup = new Setup(SuiteCatalog.Clusters) { Limits = scope with { Faults = faults } };
        LawAsserts.Check(setup, Executions, Strategy.Random);
    }
}
