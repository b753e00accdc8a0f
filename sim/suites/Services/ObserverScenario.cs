using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>
/// Leaders proclaim values and succeed each other while history is compacted. An observer that reads slowly must
/// still end at the last value.
/// </summary>
internal sealed class ObserverScenario(SimWorld world, MachineProcess process, CallInvoker member)
{
    private const string Name = "observed";

    private readonly Election.ElectionClient _election = new(member);
    private readonly Lease.LeaseClient _leases = new(member);

    /// <summary>Runs the scenario on a cluster without faults.</summary>
    public async Task RunAsync()
    {
        using var over = new CancellationTokenSource();
        var seen = new StreamCheck<(long Created, long Modified)>(world, "Election.Observe");
        var observing = ObserveAsync(seen, over.Token);
        var leader = await CampaignAsync();
        var modified = leader.Rev;
        foreach (var _ in world.Repeat("proclamation", 8))
        {
            if (world.Choose("succession", 4) == 1)
            {
                await _leases.LeaseRevokeAsync(new() { ID = leader.Lease });
                leader = await CampaignAsync();
            }

            var value = ByteString.CopyFromUtf8($"{world.Choose("proclaimed", 2)}");
            modified = (await _election.ProclaimAsync(new() { Leader = leader, Value = value })).Header.Revision;
            if (world.Choose("compacts", 3) == 1)
            {
                await new KV.KVClient(member).CompactAsync(new() { Revision = modified });
            }
        }

        await process.Delay(TimeSpan.FromSeconds(10));
        seen.CheckAtRest((leader.Rev, modified));
        over.Cancel();
        await observing;
        await _leases.LeaseRevokeAsync(new() { ID = leader.Lease });
    }

    private async Task<LeaderKey> CampaignAsync()
    {
        var lease = await _leases.LeaseGrantAsync(new() { TTL = 600 });
        return (await _election.CampaignAsync(new() { Name = ByteString.CopyFromUtf8(Name), Lease = lease.ID })).Leader;
    }

    private async Task ObserveAsync(StreamCheck<(long, long)> seen, CancellationToken over)
    {
        using var call = _election.Observe(new() { Name = ByteString.CopyFromUtf8(Name) }, cancellationToken: over);
        var pause = TimeSpan.FromMilliseconds(400 * world.Choose("slow observer", 2));
        try
        {
            while (await call.ResponseStream.MoveNext())
            {
                var kv = call.ResponseStream.Current.Kv;
                seen.Add((kv.CreateRevision, kv.ModRevision));
                await process.Delay(pause);
            }
        }
        catch (RpcException) when (over.IsCancellationRequested)
        {
            // The scenario has ended the call.
        }
    }
}
