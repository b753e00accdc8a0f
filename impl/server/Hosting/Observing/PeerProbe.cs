using System.Diagnostics.Metrics;
using System.Globalization;
using Grpc.Core;
using Microsoft.Extensions.Hosting;
using Vigil.Api.Peers;
using Vigil.Replica;
using Vigil.Seams;

namespace Vigil.Server.Hosting.Observing;

/// <summary>Regularly calls all other members, whoever leads, to measure the round-trip time.</summary>
internal sealed class PeerProbe(VigilMember host, TimeProvider time, IMeterFactory meters) : BackgroundService
{
    /// <summary>The same interval as in etcd.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(4);

    private readonly Histogram<double> _roundTrips = Instruments.AddDurations(
        Instruments.Of(meters), "etcd_network_peer_round_trip_time_seconds",
        "Round-trip times to other members.", 0.0001, 16);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (host.Assembly.Node is not { } node)
        {
            return;
        }

        try
        {
            while (true)
            {
                await Task.WhenAll(node.Members
                    .Where(member => member.ID != node.Id)
                    .Select(member => ProbeAsync(node, member, stoppingToken)));
                await LongTimers.DelayAsync(Pause, time, stoppingToken);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The host is stopping.
        }
    }

    private async Task ProbeAsync(ClusterNode node, Api.Member member, CancellationToken stopping)
    {
        using var timeout = LongTimers.CancelAfter(Pause, time);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stopping);
        try
        {
            var client = new Peer.PeerClient(node.Parts.Connector.Connect(member));
            var begin = time.GetTimestamp();
            using var call = client.MembersAsync(new MembersCall(), cancellationToken: ending.Token);
            await call.ResponseAsync;
            _roundTrips.Record(
                time.GetElapsedTime(begin).TotalSeconds,
                new KeyValuePair<string, object?>("To", member.ID.ToString("x", CultureInfo.InvariantCulture)));
        }
        catch (Exception e) when (e is RpcException or OperationCanceledException || PeerLinks.IsInvalidAddress(e))
        {
            // A member that does not answer has no round-trip time; etcd_network_peer_sent_failures_total counts
            // that.
        }
    }
}
