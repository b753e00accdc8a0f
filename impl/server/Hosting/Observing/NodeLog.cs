using System.Collections.Concurrent;
using System.Globalization;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Vigil.Api;
using Vigil.Core;
using Vigil.Raft;
using Vigil.Replica;

namespace Vigil.Server.Hosting.Observing;

/// <summary>Logs the events of a durable member and its cluster. Thread-safe.</summary>
/// <remarks>Never logs keys, values, passwords or tokens.</remarks>
internal sealed partial class NodeLog(
    IOptions<VigilServerOptions> options, TimeProvider time, ILogger<NodeLog> logger)
{
    /// <summary>
    /// The duration after which a sync is logged as slow. Source: etcd <c>server/storage/wal</c>,
    /// <c>warnSyncDuration</c>.
    /// </summary>
    private static readonly TimeSpan SlowSync = TimeSpan.FromSeconds(1);

    /// <summary>The election timeouts that other members get to start or restart before a warning.</summary>
    private const int StartTimeouts = 10;

    private readonly TimeSpan _slowApply = options.Value.Observing.SlowApply;

    private readonly TimeSpan _electionTimeout = options.Value.Cluster.ElectionTimeout;

    /// <summary>The members that can't be reached.</summary>
    private readonly ConcurrentDictionary<ulong, Outage> _lost = new();

    private readonly LineRate _slowSyncs = new(time, maxLines: 10, TimeSpan.FromMinutes(1));
    private readonly LineRate _slowApplies = new(time, maxLines: 10, TimeSpan.FromMinutes(1));
    private readonly LineRate _stalls = new(time, maxLines: 1, TimeSpan.FromMinutes(1));

    /// <summary>A loss is reported for every heartbeat until the leader learns of it.</summary>
    private readonly LineRate _losses = new(time, maxLines: 1, TimeSpan.FromSeconds(10));

    /// <summary>The current period without a leader; null while there is a leader.</summary>
    private Outage? _leaderless = new(time, StartTimeouts * options.Value.Cluster.ElectionTimeout);

    public void Synced(int entries, TimeSpan duration)
    {
        if (duration > SlowSync && _slowSyncs.Take() is not null)
        {
            SyncedSlowly(entries, duration.TotalMilliseconds);
        }
    }

    public void Applied(Entry entry, EntryContent content, ApplyResult result, TimeSpan duration)
    {
        if (duration > _slowApply && _slowApplies.Take() is not null)
        {
            AppliedSlowly(entry.Index, NameOf(content), duration.TotalMilliseconds);
        }

        switch (content)
        {
            case { Command.Command: CompactCommand compact }
                when result is { Refusal: null, Store.Error: StoreError.None }:
                Compacted(compact.Revision);
                break;
            case { Change: { } change, Proposal: var proposal } when result.Refusal is null:
                Changed(change, proposal?.Member);
                break;
            case { Proposal.Alarm: { } request }:
                foreach (var alarm in result.Alarms ?? [])
                {
                    Changed(request.Action, alarm);
                }

                break;
            default:
                break;
        }
    }

    public void LeaderChanged(long term, ulong leader)
    {
        if (leader == 0)
        {
            Volatile.Write(ref _leaderless, new Outage(time, NoLeaderSignal.ElectionTimeouts * _electionTimeout));
            LeaderLost(term);
        }
        else
        {
            var (level, name) = (LevelOfEnd(Interlocked.Exchange(ref _leaderless, null)), Name(leader));
            LeaderFound(level, name, term);
        }
    }

    public void Ticked(bool isStalled)
    {
        if (isStalled && _stalls.Take() is not null)
        {
            Stalled();
        }

        if (Volatile.Read(ref _leaderless)?.TakeWarning() is { } duration)
        {
            LeaderMissing(duration.TotalSeconds);
        }
    }

    [LoggerMessage(1, LogLevel.Information, "A snapshot up to entry {Index} was saved ({Bytes} bytes)")]
    public partial void SnapshotSaved(long index, long bytes);

    [LoggerMessage(
        2, LogLevel.Information,
        "The leader's snapshot up to entry {Index} has replaced all data; it has {Bytes} bytes")]
    public partial void SnapshotInstalled(long index, long bytes);

    public void EntriesLost(LogLoss loss)
    {
        if (_losses.Take() is not null)
        {
            LogRolledBack(Name(loss.Node), loss.Index);
        }
    }

    public void DataDiffers(ulong member, long revision) => LogDifference(Name(member), revision);

    public void Unreachable(ulong member)
    {
        var outage = _lost.GetOrAdd(member, _ => new Outage(time, StartTimeouts * _electionTimeout));
        if (outage.TakeWarning() is { } duration)
        {
            MemberLost(Name(member), duration.TotalSeconds);
        }
    }

    /// <remarks>
    /// A stopping member still sends messages for a moment after it has stopped receiving. So a member counts as
    /// reachable again when it sends messages and nothing sent to it has failed for an election timeout.
    /// </remarks>
    public void Received(ulong member)
    {
        if (_lost.TryGetValue(member, out var outage) && outage.SinceObserved >= _electionTimeout
            && _lost.TryRemove(KeyValuePair.Create(member, outage)))
        {
            var (level, name) = (LevelOfEnd(outage), Name(member));
            MemberFound(level, name);
        }
    }

    /// <summary>A log that shows the warning about an outage also shows its end.</summary>
    private static LogLevel LevelOfEnd(Outage? outage) =>
        outage is { HasWarned: true } ? LogLevel.Warning : LogLevel.Information;

    private void Changed(ConfChange change, Api.Member? member)
    {
        var urls = string.Join(", ", member?.PeerURLs ?? []);
        switch (change.Kind)
        {
            case ConfChangeKind.Remove:
                MemberRemoved(Name(change.Node));
                break;
            case ConfChangeKind.Update:
                MemberMoved(Name(change.Node), urls);
                break;
            case ConfChangeKind.AddVoter when urls.Length == 0:
                MemberPromoted(Name(change.Node));
                break;
            default:
                MemberAdded(Name(change.Node), change.Kind == ConfChangeKind.AddLearner ? "learner" : "voter", urls);
                break;
        }
    }

    private void Changed(AlarmRequest.Types.AlarmAction action, AlarmMember alarm)
    {
        if (action == AlarmRequest.Types.AlarmAction.Activate)
        {
            AlarmRaised(alarm.Alarm, Name(alarm.MemberID));
        }
        else if (action == AlarmRequest.Types.AlarmAction.Deactivate)
        {
            AlarmDisarmed(alarm.Alarm, Name(alarm.MemberID));
        }
    }

    /// <summary>A member's id in the usual format, also for programs that read the log.</summary>
    private static string Name(ulong member) => member.ToString("x", CultureInfo.InvariantCulture);

    private static string NameOf(EntryContent content) => content switch
    {
        { Command.Command: WriteCommand write } => write.Op.GetType().Name,
        { Command.Command: { } command } => command.GetType().Name,
        { Change: { } change } => $"{change.Kind}",
        { Proposal.Leases: not null } => "LeaseCheckpoint",
        _ => $"{content.Proposal?.CommandCase}",
    };

    [LoggerMessage(EventId = 3, Message = "Member {Leader} is the leader of term {Term}")]
    private partial void LeaderFound(LogLevel level, string leader, long term);

    [LoggerMessage(4, LogLevel.Information, "There is no leader in term {Term}")]
    private partial void LeaderLost(long term);

    [LoggerMessage(5, LogLevel.Warning, "Member {Member} can't be reached; the first failure was {Seconds:F0} s ago")]
    private partial void MemberLost(string member, double seconds);

    [LoggerMessage(EventId = 6, Message = "Member {Member} can be reached again")]
    private partial void MemberFound(LogLevel level, string member);

    [LoggerMessage(7, LogLevel.Information, "Member {Member} was added as a {Role}, at {Urls}")]
    private partial void MemberAdded(string member, string role, string urls);

    [LoggerMessage(8, LogLevel.Information, "Member {Member}, a learner, was promoted to voter")]
    private partial void MemberPromoted(string member);

    [LoggerMessage(9, LogLevel.Information, "The peer URLs of member {Member} are now {Urls}")]
    private partial void MemberMoved(string member, string urls);

    [LoggerMessage(10, LogLevel.Information, "Member {Member} was removed")]
    private partial void MemberRemoved(string member);

    [LoggerMessage(11, LogLevel.Warning, "Alarm {Alarm} of member {Member} was raised")]
    private partial void AlarmRaised(AlarmType alarm, string member);

    [LoggerMessage(12, LogLevel.Information, "Alarm {Alarm} of member {Member} was disarmed")]
    private partial void AlarmDisarmed(AlarmType alarm, string member);

    [LoggerMessage(13, LogLevel.Information, "History before revision {Revision} was compacted")]
    private partial void Compacted(long revision);

    [LoggerMessage(
        14, LogLevel.Warning, "The disk took {Milliseconds:F0} ms to persist {Entries} entries: check the disk load")]
    private partial void SyncedSlowly(int entries, double milliseconds);

    [LoggerMessage(15, LogLevel.Warning, "Entry {Index} of the WAL took {Milliseconds:F0} ms to apply: {Kind}")]
    private partial void AppliedSlowly(long index, string kind, double milliseconds);

    [LoggerMessage(
        16, LogLevel.Warning,
        "Member {Member} acknowledged WAL entry {Index}, but no longer has it. The leader sends the missing data again."
        + " Unless the member's directory was restored from a copy, check its disk: it loses writes after fsync")]
    private partial void LogRolledBack(string member, long index);

    [LoggerMessage(
        17, LogLevel.Error,
        "The data of member {Member} differs from this member's data at or before revision {Revision}. Keep all data"
        + " directories, and compare the members with endpoint hashkv --cluster")]
    private partial void LogDifference(string member, long revision);

    [LoggerMessage(
        18, LogLevel.Warning,
        "This member has had no leader for {Seconds:F0} s, so it can't serve writes or linearizable reads. Check that a"
        + " majority of the members are running and can reach each other")]
    private partial void LeaderMissing(double seconds);

    [LoggerMessage(
        19, LogLevel.Warning,
        "This member has been stalled for several election timeouts: check its disk and its load")]
    private partial void Stalled();
}
