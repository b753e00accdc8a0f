using Vigil.Api;
using Vigil.Replica;
using Vigil.Seams;
using Vigil.Seams.Hosting;
using Vigil.Storage;
using static Vigil.Properties.Threads.Inputs;

namespace Vigil.Properties.Threads.Servers;

/// <summary>The small classes that the loop of a node shares with the threads of requests.</summary>
[Trait("Category", "Long")]
public sealed class MemberStateTests
{
    private static readonly Gen<ulong> Members = Gen.Elements(1UL, 2UL);
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Simulated(Executions = 500)]
    public Task Alarms_are_linearizable() => Concurrently.Test(() => new Alarms())
        .Operation(Members, (alarms, id) => alarms.Raise(id, AlarmType.Nospace))
        .Operation(Members, (alarms, id) => alarms.Disarm(id, AlarmType.Nospace))
        .Operation(Members, (alarms, id) => alarms.IsRaised(id, AlarmType.Nospace))
        .Operation(Members, (alarms, id) => alarms.IsRecovered(id, AlarmType.Nospace))
        .Operation(Members, (alarms, id) => alarms.Replace([new() { MemberID = id, Alarm = AlarmType.Nospace }]))
        .Operation(Members, (alarms, id) => alarms.Raise(id, AlarmType.Nospace, isAutomatic: true))
        .Operation(alarms => alarms.ListAutomatic())
        .Operation(alarms => alarms.MarkRecovered())
        .Operation(alarms => alarms.List(AlarmType.None))
        .Operation(alarms => alarms.IsNoSpace)
        .CheckAsync();

    [Simulated(Executions = 500)]
    public Task The_member_list_is_linearizable() => Concurrently.Test(() => new Membership())
        .Operation(Members, (members, id) => members.Set(new Member { ID = id, PeerURLs = { "http://a:1" } }), "Set")
        .Operation(Members, Ids, (members, id, version) => members.SetVersion(id, version))
        .Operation(Members, (members, id) => members.Remove(id))
        .Operation(Members, (members, id) => members.Replace(new() { Members = { new Member { ID = id } } }), "Replace")
        .Operation(Members, (members, id) => members.Find(id))
        .Operation(Members, (members, id) => members.Contains(id))
        .Operation(Members, (members, id) => members.IsRemoved(id))
        .Operation(Members, (members, id) => members.VersionOf(id))
        .Operation(Members, (members, id) => members.CheckPeerUrls(id, ["http://a:1"]))
        .Operation(members => members.Keep(new()))
        .Operation(members => members.List())
        .Operation(members => members.Removed)
        .Operation(members => members.Version)
        .CheckAsync();

    [Simulated(Executions = 500)]
    public Task The_verification_of_data_is_linearizable() => Concurrently.Test(() => new DataVerification())
        .Operation(Revisions, (data, index) => data.NoteRecovered(index))
        .Operation(Revisions, (data, index) => data.NoteCopy(index))
        .Operation(Members, Members, (data, agreeing, differing) => data.NoteCompared([agreeing], [differing]))
        .Operation(Members, (data, id) => data.IsUndisputed([id]))
        .Operation(data => data.BeginComparison().CanBeCanceled)
        .Operation(data => data.NoteDifference(revision: 1))
        .Operation(data => data.NoteVerified())
        .Operation(data => data.IsCopy)
        .Operation(data => data.UnverifiedIndex)
        .CheckAsync();

    [Simulated(Executions = 500)]
    public Task Tokens_are_linearizable() => Concurrently.Test(() => new SimpleTokens(new SteppedClock(), Second))
        .Operation(Keys, Values, (tokens, text, user) => tokens.Add(text, new AuthInfo(user, Revision: 1)))
        .Operation(Keys, (tokens, text) => tokens.Find(text))
        .Operation(tokens => tokens.Count)
        .CheckAsync();

    [Simulated(Executions = 500)]
    public Task A_mailbox_is_linearizable_and_wakes_its_reader() => Concurrently.Test(() => new Mailbox<string>())
        .Operation(Values, (mailbox, mail) => mailbox.Add(mail, limit: 2))
        .Operation(mailbox => mailbox.Wake())
        .Operation(mailbox => mailbox.Close())
        .Operation(mailbox => mailbox.Take()).OnThread(1)
        .Operation(mailbox => mailbox.WaitAsync()).OnThread(1)
        .CheckAsync();

    [Simulated(Executions = 500)]
    public Task Every_waiter_ends_and_is_forgotten() => Concurrently.Test(CreateWithLateWaiter)
        .Operation(Ids, (waiters, seconds, token) => WaitAsync(waiters, seconds, token), "Wait")
        .Operation(waiters => waiters.Expire(_ => new IOException("late")), "Expire")
        .Operation(waiters => waiters.Close(new IOException("closed")), "Close")
        .Finally(waiters => waiters.Count)
        .CheckAsync();

    [Simulated(Executions = 500)]
    public Task The_signal_ends_in_the_last_state() => Concurrently.Test(() => new NoLeaderSignal())
        .Operation(Flags, (signal, isKnown) => signal.SetLeader(isKnown))
        .Operation(Flags, (signal, isStalled) => signal.SetStalled(isStalled))
        .Operation(signal => signal.Token.CanBeCanceled)
        .Finally(signal => signal.Token.IsCancellationRequested)
        .CheckAsync();

    [Simulated(Executions = 500)]
    public Task Rejected_messages_are_counted_and_logged_once() => Concurrently.Test(CreateRefusals)
        .Operation(state => state.Refusals.Add("rejected", isForged: false))
        .Operation(state => state.Refusals.Skip(index: 1, "skipped"))
        .Operation(state => state.Refusals.Count)
        .Operation(state => state.Refusals.Skipped)
        .Finally(state => state.Log.Count)
        .CheckAsync();

    [Simulated(Executions = 500)]
    public Task A_peer_stream_can_be_rejected_while_it_ends() => Concurrently.Test(() => new PeerStream(default))
        .Operation(Values, (stream, reason) => stream.Refuse(reason))
        .Operation(stream => Record.Exception(stream.ThrowIfRefused)?.Message, "ReadReason")
        .Operation(stream => stream.Dispose()).OnThread(1)
        .CheckAsync();

    [Simulated(Executions = 500)]
    public Task A_supervisor_becomes_idle() => Concurrently
        .Test(() => new Supervisor(new PoolSpawner(), static (task, e) => Environment.FailFast(task, e)))
        .Operation(supervisor => supervisor.Run("work", static async () => await Task.Yield()), "Run")
        .Operation(supervisor => supervisor.IdleAsync())
        .CheckInvariantAsync(supervisor => supervisor.IdleAsync().IsCompleted);

    [Simulated(Executions = 500)]
    public Task The_list_of_snapshots_is_linearizable() => Concurrently.Test(() => new SnapshotFiles())
        .Operation(Revisions, (files, index) => files.Add(index, term: 1))
        .Operation(Revisions, (files, index) => files.AddDamaged(index, term: 1))
        .Operation(files => files.TakeOlder())
        .Operation(files => files.Latest)
        .CheckAsync();

    /// <summary>Ignores why the wait ends, because a cancellation may overtake the close.</summary>
    private static async Task WaitAsync(Waiters waiters, int seconds, CancellationToken token)
    {
        var waiting = waiters.WaitAsync(new Waiter<int>(), seconds * Second, static _ => { }, token);
        Assert.True(await Record.ExceptionAsync(waiting.AsTask) is IOException or OperationCanceledException);
    }

    private static Waiters CreateWithLateWaiter()
    {
        var waiters = new Waiters(new SteppedClock());
        _ = WaitAsync(waiters, seconds: 0, CancellationToken.None);
        return waiters;
    }

    private static (PeerRefusals Refusals, List<string> Log) CreateRefusals()
    {
        List<string> log = [];
        return (new PeerRefusals(new SteppedClock(), (line, _) => log.Add(line)), log);
    }
}
