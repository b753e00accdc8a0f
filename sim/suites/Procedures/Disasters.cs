using Google.Protobuf;
using Vigil.Api;
using Vigil.Replica;
using Vigil.Seams;
using Vigil.Server.Hosting;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Storage;

namespace Vigil.Sim.Suites;

/// <summary>What ends a cluster as it was: the loss of its majority, and data that differ between members.</summary>
/// <remarks>Source: docs/server/recovering.md.</remarks>
internal sealed class Disasters(ModeledCluster cluster)
{
    private const string Key = "disaster";

    /// <summary>The member whose disk changes a value at its next start; null for none.</summary>
    private string? _damaged;

    /// <summary>Whether a member has read the changed value from its disk.</summary>
    private bool _isValueChanged;

    /// <summary>The members that have ended since their data differ.</summary>
    private int _ended;

    /// <summary>A member that has nobody to compare with can only notice an entry that it can't apply.</summary>
    private bool IsAlone => cluster.Members.Count == 1;

    /// <summary>Lets the logs diverge and loses one member after another, until one may go on alone and does.</summary>
    public async Task ForceAsync()
    {
        var living = cluster.Present;
        for (var rounds = 1 + cluster.Draw.Below("deposed leaders", 2); rounds > 0; rounds--)
        {
            await DeposeAsync();
        }

        cluster.Present.ForEach(one => one.AbsentSince = cluster.Now);
        cluster.Rewire();
        await cluster.World.Delay(3 * cluster.Options.ElectionTimeout);
        cluster.Members.Except(living).ToList().ForEach(static one => one.Host?.Retire());
        while (living.Count > 0)
        {
            var ends = string.Join(", ", living.Select(static one => $"{one.Name} {EndOf(one)}"));
            var hasMajority = ModeledCluster.IsMajority(cluster.Voters, living.Contains);
            var newestLog = living.Max(EndOf);
            var allowed = hasMajority ? [] : living.FindAll(member => EndOf(member) == newestLog);
            foreach (var member in living)
            {
                var isAllowed = await IsAllowedAsync(member);
                cluster.Require(
                    isAllowed == allowed.Contains(member),
                    Law.Reported,
                    $"--force-new-cluster is {(isAllowed ? "allowed" : "rejected")} at {member.Name}; logs: {ends}");
            }

            if (allowed is [var survivor, ..] && cluster.Draw.Chance("forces", 60))
            {
                await ForceAsync(survivor);
                return;
            }

            var lost = cluster.Draw.OneOf("lost", living);
            cluster.Log($"{lost.Name} is lost");
            lost.Host?.Retire();
            living.Remove(lost);
        }
    }

    /// <summary>Changes a value on the disk of a member, with its checksum. A majority must go on without it.</summary>
    public async Task DamageAsync()
    {
        var comparesHashes = cluster.Options.CorruptCheckInterval != TimeSpan.Zero;
        var isMemberAbsent = cluster.Present.Count < cluster.Members.Count;
        if (!comparesHashes || isMemberAbsent || cluster.Draw.OneOf("damaged", cluster.Members).Host is not { } host)
        {
            return;
        }

        // A member that has received a snapshot is a witness only after its next comparison.
        await cluster.World.Delay(cluster.Options.CorruptCheckInterval + (3 * cluster.Options.RequestTimeout));
        await PutAsync(cluster.DrawAsked());
        await cluster.SettleAsync();
        host.Kill(isSilent: false);
        _damaged = host.Name;
        cluster.Host.IsUnderAttack = IsAlone;
        host.Start();
        await cluster.World.Delay(cluster.Options.CorruptCheckInterval + (3 * cluster.Options.RequestTimeout));
        CheckResponseToDamage(host);
    }

    /// <summary>See <see cref="ClusterPlan.Rot"/>.</summary>
    public Recovered Read(string member, Recovered recovered)
    {
        if (member != _damaged || LogDamage.ChangeValue(recovered, Key, isCut: IsAlone) is not { } changed)
        {
            return recovered;
        }

        _damaged = null;
        _isValueChanged = true;
        return changed;
    }

    /// <summary>Counts the failure of a member if it has found that its data differ.</summary>
    /// <remarks>The changed value has a valid checksum, so only the hash comparison can reject it.</remarks>
    public bool TryCount(Exception failure)
    {
        var differs = _isValueChanged && failure is StorageException;
        _ended += differs ? 1 : 0;
        return differs;
    }

    /// <summary>
    /// A single member skips the damaged entry. Two healthy voters make the damaged member exit, and no other member.
    /// With fewer healthy voters, it is unknown which data is correct, so an alarm is raised.
    /// </summary>
    private void CheckResponseToDamage(MemberHost damaged)
    {
        var members = cluster.Members.Count;
        var mustSkipEntry = _isValueChanged && members == 1;
        var mustExit = _isValueChanged && cluster.Voters.Count(voter => voter.Host != damaged) >= 2;
        var mustRaiseAlarm = _isValueChanged && members > 1 && !mustExit;

        var stats = damaged.Node?.Stats;
        cluster.Require(stats?.EntriesSkipped == (mustSkipEntry ? 1 : 0), Law.Reported, $"it counts {stats}");

        var hasExited = damaged.Node?.Stopped.IsCancellationRequested;
        var expectedExits = mustExit ? 1 : 0;
        var hasAlarm = cluster.Host.Members.SelectMany(static member => member.Alarms)
            .Any(static alarm => alarm.Alarm == AlarmType.Corrupt);
        cluster.Require(
            hasExited == mustExit && _ended == expectedExits && hasAlarm == mustRaiseAlarm,
            Law.MembersAgree,
            $"{(_isValueChanged ? damaged.Name : "no member")} has different data, {_ended} of {members} have exited, "
            + $"and there is {(hasAlarm ? "an" : "no")} alarm");
    }

    /// <summary>Cuts the leader off, and gives it writes that it can't commit. The others may elect another.</summary>
    private async Task DeposeAsync()
    {
        if (cluster.Leader is not { IsPresent: true } leader)
        {
            return;
        }

        leader.AbsentSince = cluster.Now;
        cluster.Rewire();
        await Task.WhenAll(Enumerable.Range(0, cluster.Draw.Below("uncommitted", 5)).Select(_ => PutAsync(leader)));
        await cluster.World.Delay(3 * cluster.Options.ElectionTimeout);
    }

    private Task<object> PutAsync(ModeledMember member) => cluster.CallsTo(member).EndOfAsync(to =>
        new KV.KVClient(cluster.To(member)).PutAsync(new() { Key = ByteString.CopyFromUtf8(Key) }, to));

    private static (long Term, long Index)? EndOf(ModeledMember member) => member.Host?.Node?.Status.LogEnd;

    private async Task ForceAsync(ModeledMember survivor)
    {
        cluster.Log($"starts {survivor.Name} with --force-new-cluster");
        cluster.Members.FindAll(one => one != survivor).ForEach(static one => one.Host?.Retire());
        cluster.Members.RemoveAll(one => one != survivor);
        (survivor.AbsentSince, survivor.IsLearner) = (null, false);

        // An operator may forget to remove the flag before the next start.
        for (var starts = 1 + cluster.Draw.Below("forced restarts", 2); starts > 0; starts--)
        {
            survivor.Host?.Kill(isSilent: false);
            survivor.Host?.ForcesNewCluster = true;
            survivor.Host?.MayLackWrites = true;
            survivor.Host?.Start();
            await cluster.SettleAsync();
            cluster.Require(survivor.Host?.Node?.Members.Count == 1, Law.Reported, $"{survivor.Name} is not alone");
        }
    }

    /// <summary>Makes the checks of the flag with the directory of a member that is idle, and writes nothing.</summary>
    private async Task<bool> IsAllowedAsync(ModeledMember member)
    {
        var (process, host) = (cluster.World.Test, member.Host ?? throw Invariant.Unreachable("It has no machine."));
        var options = new StorageOptions { StateReader = MemberSnapshotReader.Create };
        var log = await new LogRecovery(new SimDisk(process, host.Disk), host.StorageIdentity, options).ReadAsync();
        try
        {
            var peers = new PeerQuery(host.ConnectorOf(process), process.Clock, ForcedCluster.TimeLimit);
            await new ForcedCluster(host.StorageIdentity, log).CheckAsync(peers, CancellationToken.None);
            return true;
        }
        catch (StartException refusal)
        {
            cluster.Log($"asks {member.Name}: {refusal.Message}");
            return false;
        }
    }
}
