using System.Security.Cryptography;
using Grpc.Core;
using Vigil.Api;
using Vigil.Replica;
using Vigil.Server.Hosting;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>An operator who backs a cluster up, and replaces all its members from that backup.</summary>
internal sealed class BackupRestore(SimCluster cluster, SimNetwork network, SimProcess process)
{
    private static readonly TimeSpan BackupTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Reads the parts of a backup, as a restore reads its file.</summary>
    public static Backup Read(IEnumerable<SnapshotResponse> parts)
    {
        byte[] file = [.. parts.SelectMany(static part => part.Blob)];
        return Backup.Read(
            (at, bytes) => [file.AsMemory((int)at, (int)bytes)], file.Length - SHA256.HashSizeInBytes, file.Length);
    }

    /// <summary>Creates a new directory for each member, and returns them with the members' new identities.</summary>
    /// <inheritdoc cref="Backup.RestoreAsync"/>
    public async Task<List<(MemberHost Member, ServerIdentity Identity, DiskImage Disk)>> CreateDirectoriesAsync(
        Backup backup, long bump, bool mayHaveLostWrites)
    {
        var founders = string.Join(',', cluster.Names.Select(static name => $"{name}={MemberConnector.UrlOf(name)}"));
        var initial = InitialCluster.Parse(founders, SimCluster.Token);
        var members = new List<(MemberHost, ServerIdentity, DiskImage)>();
        foreach (var member in cluster.Members)
        {
            var (disk, own) = (new DiskImage(member.Name), initial.Members.Single(one => one.Name == member.Name));
            await backup.RestoreAsync(new SimDisk(process, disk), initial, own, bump, mayHaveLostWrites);
            members.Add((member, member.Identity with { ClusterId = backup.ClusterIdOf(initial, bump) }, disk));
        }

        return members;
    }

    /// <summary>Injects <see cref="FaultKind.Restore"/>.</summary>
    /// <remarks>
    /// Requests still arrive, so keys and leases change during the backup. No client learns of a write that the restore
    /// loses, so the history must stay linearizable. The restore skips no revisions, as that of a migration doesn't.
    /// </remarks>
    public async Task StrikeAsync(MemberHost source, IReadOnlyList<string> clients, HistoryRecorder history)
    {
        if (cluster.Members.Count > cluster.Names.Count
            || cluster.Members.Any(static member => member.IsHeld || member.IsLeaving || member.HasLostDirectory))
        {
            return;
        }

        var faults = new SimFaults(network);
        var block = faults.Block([.. cluster.Names.SelectMany(name => Route.Outbound(name, clients))]);
        var begin = history.Fault(
            $"responses are blocked to all clients, and {source.Name} is backed up", FaultEffect.Lasts, source.Name);
        if (await TryBackUpAsync(source) is { } backup)
        {
            var directories = await CreateDirectoriesAsync(backup, bump: 0, mayHaveLostWrites: false);
            history.Fault(
                $"all members are restored from the backup of revision {backup.Revision}",
                FaultEffect.Replaces,
                cluster.Names);
            directories.ForEach(one => cluster.Kill(one.Member));
            faults.Reset([.. cluster.Names.SelectMany(name => Route.Between(name, clients))]);
            foreach (var (member, identity, disk) in directories)
            {
                member.Identity = identity;
                member.RollBack(disk);
                member.Start();
            }

            cluster.Plan.ForgetWritesAfter(backup.Revision);
            history.Exercise(CrossedFeature.Restore, when: backup.Revision > 1);
        }

        block.Heal();
        history.EndFault(begin, "responses reach the clients again");
    }

    /// <returns>Null if the member is down, has no leader, or doesn't respond in time.</returns>
    private async Task<Backup?> TryBackUpAsync(MemberHost source)
    {
        using var timeout = new CancellationTokenSource(BackupTimeout, process.Clock);
        var server = network.Connect(process, source.Name);
        try
        {
            var options = await SimUsers.LogInAsync(server, SimUsers.OperatorOf(cluster), timeout.Token);
            using var call = new Maintenance.MaintenanceClient(server).Snapshot(new SnapshotRequest(), options);
            var parts = new List<SnapshotResponse>();
            while (await call.ResponseStream.MoveNext(CancellationToken.None))
            {
                parts.Add(call.ResponseStream.Current);
            }

            return Read(parts);
        }
        catch (RpcException)
        {
            return null;
        }
    }
}
