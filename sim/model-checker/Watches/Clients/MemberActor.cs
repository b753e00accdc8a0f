using System.Collections.Specialized;
using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;
using Vigil.Api;
using Vigil.Replica;
using Vigil.Seams;
using Vigil.Server;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using static Vigil.Sim.Harness.Violations;

namespace Vigil.Sim.ModelChecker;

/// <summary>What the rest of the system can see of a member.</summary>
/// <param name="Store">The writes and the compactions that the member has applied.</param>
/// <param name="Compactions">The number of compactions, including those that a reset has undone.</param>
/// <param name="Serving">A bit for each call that has a watch session on this member.</param>
/// <param name="Sending">A bit for each session whose sender can run.</param>
/// <param name="Ticking">A bit for each session that has a timer for progress notifications.</param>
internal sealed record MemberView(
    ModelTimeline Store, int Compactions, BitVector32 Serving, BitVector32 Sending, BitVector32 Ticking);

/// <summary>A real in-memory member with its watch and KV services. An output is the number of a response.</summary>
internal sealed class MemberActor : Actor<ClientAction, int, MemberView>
{
    /// <summary>More revisions than one run can write.</summary>
    public const int RevisionsPerRun = 8;

    /// <summary>The first version of etcd 3.5 that sends progress only after all earlier events.</summary>
    private const string EtcdVersion = "3.5.8";

    private static readonly ServerLimits Limits = new() { MaxFragmentBytes = 1 };

    private readonly ClientScope _scope;
    private readonly MessageTable _messages;
    private readonly ReachedSituations _reached;
    private readonly Session?[] _sessions = new Session?[ClientSpace.MaxCalls];
    private ModeledStore _store;
    private LocalMember _member;
    private int _compactions;

    /// <summary>Creates a member with an empty store. Its background work is not started.</summary>
    public MemberActor(ClientScope scope, ModelHistory empty, MessageTable messages, ReachedSituations reached)
    {
        (_scope, _messages, _reached) = (scope, messages, reached);
        _store = new ModeledStore(scope.Store, empty);
        _member = Start(new ServerIdentity(ClusterId: 1, MemberId: 1));
        _store.EndStep();
    }

    /// <summary>The number of resets before a response. Each run has its own member ID.</summary>
    public static int RunOf(ResponseHeader header) => (int)header.MemberId - 1;

    /// <inheritdoc/>
    public override void Apply(ClientAction input)
    {
        switch (input.Kind)
        {
            case ClientActionKind.Write:
                _store.Write((WriteKind)input.Argument);
                break;
            case ClientActionKind.Compact:
                _store.Compact(input.Argument);
                _compactions++;
                break;
            case ClientActionKind.Reset:
                Reset((ResetKind)input.Target, input.Argument);
                break;
            case ClientActionKind.Serve when _messages[input.Argument] is RangeRequest range:
                ServeRange(range);
                break;
            case ClientActionKind.Serve when _messages[input.Argument] is StatusRequest:
                Outputs?.Add(_messages.NumberOf(new StatusResponse { Version = EtcdVersion }));
                break;
            default:
                ApplyToSession(input, _sessions[input.Target] ??= OpenSession());
                break;
        }

        _reached.Add(_store.EndStep());
    }

    /// <inheritdoc/>
    public override MemberView Inspect()
    {
        var isIdle = Array.TrueForAll(_sessions, static session => session is null);
        if (isIdle && RetentionCheck.FindRetained(_store.Real) is [var retained, ..])
        {
            throw Violated(Law.NoLeak, $"A member without calls has not emptied {retained}.");
        }

        return new MemberView(
            _store.Model,
            _compactions,
            Serving: CallsWith(static _ => true),
            Sending: CallsWith(static session => session.Context.HasWork),
            Ticking: CallsWith(static session => session.Clock.PendingTimers > 0));

        BitVector32 CallsWith(Func<Session, bool> condition) =>
            new(_sessions.Index().Sum(call => call.Item is { } session && condition(session) ? 1 << call.Index : 0));
    }

    /// <summary>Assembles a member around the store, and begins an epoch.</summary>
    private LocalMember Start(ServerIdentity identity)
    {
        var seams = new MemberSeams(new StateClock(), StateClock.NoJitter, new StepContext(), OnFault)
        {
            EncodesResponses = true,
        };
        var replica = new ReplicaAssembly(
            seams, identity, _store.Real, Limits, compaction: null, log: null, CallerOptions.Default);

        // The search has no entropy, so it numbers the epochs. The skip before a run has the odd number.
        _store.Real.BeginEpoch(2 * (long)identity.MemberId);
        return replica.Member;

        static void OnFault(string task, Exception failure) => throw Invariant.Unreachable($"{task}: {failure}");
    }

    private void Reset(ResetKind kind, int kept)
    {
        var (clusterId, memberId) = (_member.Identity.ClusterId, _member.Identity.MemberId + 1);
        _store = _store.CopyAt(kept);
        if (kind != ResetKind.CopyBack)
        {
            _store.Skip(epoch: (2 * (long)memberId) - 1, first: RevisionsPerRun * (int)(memberId - 1));
        }

        _member = Start(new ServerIdentity(kind == ResetKind.Restore ? memberId : clusterId, memberId));
    }

    private void ServeRange(RangeRequest request)
    {
        try
        {
            var reading = new KvService(_member).Range(request, new ServerCall(_scope.FlushBytes, send: null));
            Require(reading.IsCompleted, Law.Answered, "An in-memory member does not respond to a read immediately.");
            var response = reading.GetAwaiter().GetResult();
            Send(response, response.Header);
        }
        catch (RpcException refusal) when (refusal.StatusCode == StatusCode.OutOfRange)
        {
            Outputs?.Add(_messages.NumberOf(new StringValue { Value = refusal.Status.Detail }));
        }
    }

    private void ApplyToSession(ClientAction input, Session session)
    {
        var (call, context, clock) = session;
        switch (input.Kind)
        {
            case ClientActionKind.Serve:
                context.Run(() => call.Requests.Deliver((WatchRequest)_messages[input.Argument]));
                break;
            case ClientActionKind.RunSender:
                context.RunNext();
                break;
            case ClientActionKind.Tick:
                context.Run(() => clock.Fire(0));
                break;
            case ClientActionKind.Break:
                context.RunUntilIdle(call.Abort);
                Require(context.IsFinished && clock.PendingTimers == 0, Law.NoLeak, "A session outlives its call.");
                _sessions[input.Target] = null;
                return;
            default:
                throw new ArgumentOutOfRangeException(nameof(input));
        }

        Require(!context.IsFinished, Law.InTime, "The member ends a watch stream that nobody has canceled.");
    }

    private Session OpenSession()
    {
        var call = new ServerCall(_scope.FlushBytes, Send);
        var session = new Session(call, new StepContext(), new StateClock());
        var service = new WatchService(_member, session.Clock, StateClock.NoJitter, CancellationToken.None);
        session.Context.Run(() => session.Context.Track(service.Watch(call.Requests, call, call)));
        return session;
    }

    private void Send(ReadOnlyMemory<byte> encoded)
    {
        var response = WatchResponse.Parser.ParseFrom(encoded.Span);
        Send(response, response.Header);
    }

    private void Send(IMessage response, ResponseHeader header)
    {
        header.Epoch = _scope.ActsAsEtcd ? 0 : header.Epoch;
        Outputs?.Add(_messages.NumberOf(response));
    }

    /// <summary>Each session has its own context and clock, so that the search can run it separately.</summary>
    private sealed record Session(ServerCall Call, StepContext Context, StateClock Clock);
}
