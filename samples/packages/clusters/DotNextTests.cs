using Vigil.Sim.Testing;
using Vigil.Simulation.Xunit;

namespace Vigil.Samples.Packages.Clusters;

/// <summary>DotNext's Raft: a read after a barrier has every write that was acknowledged before it.</summary>
public sealed class DotNextTests
{
    private static readonly string[] Members = ["http://a", "http://b", "http://c"];

    /// <summary>Fails with 6.12.1: a follower stays behind after a lost response to a snapshot.</summary>
    /// <remarks>
    /// <para>
    /// Cause, in release 6.4.0: RaftCluster.InstallSnapshotAsync rejects a snapshot whose index is already committed.
    /// The leader then selects the same snapshot again, until it takes a newer snapshot. To reproduce this without the
    /// simulation, abort the connection of the first InstallSnapshot request after it has been handled.
    /// </para>
    /// <para>
    /// Proposed fix (untested): acknowledge such a snapshot, and reset the election timer.
    /// </para>
    /// </remarks>
    [Simulated]
    public Task Reads_are_fresh_during_partitions(SimWorld world) =>
        RunAsync(world, readsMeanwhile: true, new DisturbanceOptions { Patterns = FaultPatterns.All });

    /// <summary>Fails with 6.12.1: a read barrier on a follower misses an acknowledged write.</summary>
    /// <remarks>
    /// <para>
    /// Cause: RaftCluster.SynchronizeAsync returns LastCommittedEntryIndex as soon as the member is the leader. A new
    /// leader knows the commit index only after it has committed an entry of its own term. This hasn't been reproduced
    /// outside the simulation.
    /// </para>
    /// <para>
    /// Proposed fix (untested): take LastEntryIndex and await ForceReplicationAsync, as the leader's barrier does.
    /// </para>
    /// </remarks>
    [Simulated]
    public Task Reads_are_fresh_after_one_kill(SimWorld world) =>
        RunAsync(world, readsMeanwhile: true, new DisturbanceOptions { Kinds = Disturbances.Restart, FaultsMax = 1 });

    /// <summary>Fails with 6.12.1: the crash of one follower loses an acknowledged write.</summary>
    /// <remarks>
    /// <para>
    /// Cause: WriteAheadLog reads the end of the log from a checkpoint file that a background task writes.
    /// RaftCluster.AppendEntriesAsync doesn't wait for that task. A follower can therefore acknowledge an entry,
    /// restart without it, and win an election. This hasn't been reproduced outside the simulation.
    /// </para>
    /// <para>
    /// Proposed fix (untested): wait for the checkpoint before a follower responds, and before a leader counts itself
    /// toward the majority.
    /// </para>
    /// </remarks>
    [Simulated]
    public Task No_write_is_lost_while_a_majority_lives(SimWorld world) => RunAsync(
        world,
        readsMeanwhile: false,
        new DisturbanceOptions { Kinds = Disturbances.Partition },
        new DisturbanceOptions { Kinds = Disturbances.Restart, Machines = ["a"] });

    private static async Task RunAsync(SimWorld world, bool readsMeanwhile, params DisturbanceOptions[] faults)
    {
        foreach (var url in Members)
        {
            world.Start(new Uri(url).Host, _ => DotNextMember.RunAsync(url, Members));
        }

        using var http = new HttpClient { Timeout = TimeSpan.FromSeconds(3) };
        List<string> acknowledged = [];
        await Task.Delay(TimeSpan.FromSeconds(3));
        var disturbance = Task.WhenAll(faults.Select(one => world.Disturb(
            one with { QuietMax = TimeSpan.FromSeconds(5), Durations = [.. one.Durations.SkipLast(1)] })));
        for (var (i, leader) = (1, 0); !disturbance.IsCompleted; i++)
        {
            if (await CallAsync(HttpMethod.Put, $"{Members[leader]}/words/w{i}") is null)
            {
                leader = (leader + 1) % Members.Length;
            }
            else
            {
                acknowledged.Add($"w{i}");
            }

            await (readsMeanwhile ? ReadAsync(Members[world.Choose("reader", Members.Length)]) : Task.CompletedTask);
            await Task.Delay(200);
        }

        await Task.Delay(TimeSpan.FromSeconds(readsMeanwhile ? 0 : 10));
        foreach (var member in Members)
        {
            for (var attempt = 1; !await ReadAsync(member); attempt++)
            {
                world.Check(attempt < 60, $"{member} answers no read, a minute after the last fault.");
                await Task.Delay(1000);
            }
        }

        async Task<bool> ReadAsync(string member)
        {
            var words = await CallAsync(HttpMethod.Get, $"{member}/words");
            world.Check(
                words?.Split(' ').Where(acknowledged.Contains).SequenceEqual(acknowledged) ?? true,
                $"{member} has [{words}], but [{string.Join(' ', acknowledged)}] were acknowledged.");
            return words is not null;
        }

        async Task<string?> CallAsync(HttpMethod method, string url)
        {
            try
            {
                // With a body, HttpClient does not repeat a request whose connection has ended.
                using var request = new HttpRequestMessage(method, url) { Content = new StringContent("") };
                using var response = await http.SendAsync(request);
                return response.IsSuccessStatusCode ? await response.Content.ReadAsStringAsync() : null;
            }
            catch (Exception failure) when (failure is HttpRequestException or OperationCanceledException)
            {
                return null;
            }
        }
    }
}
