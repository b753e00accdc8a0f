using static Vigil.Sim.Etcd.MessageMoment;

namespace Vigil.Sim.Etcd;

/// <summary>A fault that can begin at a message of a client's call.</summary>
/// <param name="Name">Its name in results.</param>
/// <param name="Enabled">Any of these flags enables it.</param>
/// <param name="Moments">The moments at which it begins.</param>
/// <param name="InjectAsync">Injects the fault, and completes at its end.</param>
internal sealed record CallFault(
    string Name, EtcdFaults Enabled, MessageMoment Moments, Func<CallInjection, Task> InjectAsync)
{
    private const MessageMoment Anywhere = BeforeRequest | BeforeResponse | AfterResponse;

    /// <summary>The faults, in the order in which the search tries them.</summary>
    public static IReadOnlyList<CallFault> All { get; } =
    [
        new("a reset", EtcdFaults.Disconnect | EtcdFaults.LostResponse, BeforeRequest | BeforeResponse, Reset)
        {
            EndsCall = true,
        },
        new("a crash", EtcdFaults.CrashAnywhere | EtcdFaults.Crash, Anywhere, static one => one.CrashAsync())
        {
            EndsCall = true,
        },
        new("a pause", EtcdFaults.Pause, Anywhere, static one => one.PauseAsync()),
        new(
            "a delay",
            EtcdFaults.Disconnect | EtcdFaults.DelayedRead,
            BeforeRequest | BeforeResponse,
            static one => one.DelayAsync()),
        new("a compaction", EtcdFaults.Compaction, AfterResponse, static one => one.DisconnectAsync(compacts: true)),
        new(
            "a disconnect",
            EtcdFaults.Disconnect | EtcdFaults.LeaseExpiry,
            BeforeRequest | AfterResponse,
            static one => one.DisconnectAsync(compacts: false)),
        new("silence", EtcdFaults.Disconnect, Anywhere, static one => one.SilenceAsync(staysHalfOpen: false)),
        new("SIGTERM", EtcdFaults.Stop, BeforeRequest | AfterResponse, static one => one.StopAsync()),
        new("half-open links", EtcdFaults.HalfOpen, AfterResponse, static one => one.SilenceAsync(staysHalfOpen: true)),
        new("a clock set back", EtcdFaults.ClockJump, AfterResponse, static one => one.JumpClockAsync(sign: -1)),
        new("a clock set ahead", EtcdFaults.ClockJump, AfterResponse, static one => one.JumpClockAsync(sign: 1)),
        OfMember("a member's restart", EtcdFaults.Restart),
        OfMember("NOSPACE", EtcdFaults.NoSpace),
        OfMember("a partitioned member", EtcdFaults.PartitionedMember),
        OfMember("a frozen member", EtcdFaults.FrozenMember),
        OfMember("a leader change", EtcdFaults.LeaderChange),
        OfMember("a lagging member", EtcdFaults.LaggingMember),
        OfMember("a quorum loss", EtcdFaults.QuorumLoss),
        OfMember("a restore", EtcdFaults.Restore),
        new("a crash", EtcdFaults.CrashAnywhere, InHandler, static one => one.CrashInHandlerAsync()),
        new("a pause", EtcdFaults.Pause, InHandler, static one => one.PauseAsync()) { Needs = HasLease },
        new("a deleted key", EtcdFaults.Operator, AfterResponse, static one => one.DeleteKeyAsync())
        {
            Needs = static client => client.Keys.Count > 0,
        },
        new("a revoked lease", EtcdFaults.Operator, AfterResponse, static one => one.RevokeAsync())
        {
            Needs = HasLease,
        },
    ];

    /// <summary>The names of <see cref="All"/>.</summary>
    public static IReadOnlyList<string> Names { get; } = [.. All.Select(static fault => fault.Name)];

    /// <summary>Whether the fault can overlap other faults.</summary>
    /// <remarks>
    /// Faults of members would interfere with each other. A clock jump during another fault would fail each check that
    /// compares the clocks of two machines. Only an aimed fault begins in a handler.
    /// </remarks>
    public bool Combines => !IsOfMember && Enabled != EtcdFaults.ClockJump && Moments != InHandler;

    private bool IsOfMember { get; init; }

    /// <summary>Whether the message that the fault holds back never arrives.</summary>
    private bool EndsCall { get; init; }

    private Func<ClientView, bool>? Needs { get; init; }

    /// <summary>Returns whether the fault can begin at a message.</summary>
    /// <param name="message">The message.</param>
    /// <param name="allowed">The faults of the test.</param>
    public bool Fits(CallMessage message, EtcdFaults allowed)
    {
        var isWriteResponse = message is { MayLoseOutcome: true, Moment: BeforeResponse };
        var flags = Enabled & allowed
            & ~(isWriteResponse ? EtcdFaults.None : EtcdFaults.Crash | EtcdFaults.LostResponse)
            & ~(message.Client.Leases is [] ? EtcdFaults.LeaseExpiry : EtcdFaults.None);
        var isSpared = message.MayLoseOutcome && !IsOfMember && !flags.HasFlag(EtcdFaults.Crash)
            && (allowed & (EtcdFaults.LostResponse | EtcdFaults.CrashAnywhere)) == 0;
        var needsProgram = (Enabled & (EtcdFaults.CrashAnywhere | EtcdFaults.Pause | EtcdFaults.Stop)) != 0;

        // An established watch has no further request that a member's fault could precede.
        var isWatching = message is { Moment: AfterResponse, Call.Method: EtcdMessages.WatchMethod };
        return flags != EtcdFaults.None && !isSpared && (!needsProgram || message.Client.IsAtWork)
            && (Moments.HasFlag(message.Moment) || (IsOfMember && isWatching))
            && Needs?.Invoke(message.Client) != false;
    }

    /// <summary>Returns whether another aimed fault, or this one at another message, has the same effect.</summary>
    /// <remarks>
    /// A client can't tell the lost response to a read from its lost request. SIGTERM without a handler is a crash.
    /// </remarks>
    /// <inheritdoc cref="Fits" path="/param"/>
    public bool IsRedundant(CallMessage message, EtcdFaults allowed) => Enabled == EtcdFaults.Stop
        ? allowed.HasFlag(EtcdFaults.CrashAnywhere) && !message.Client.Machine.HandlesSigterm
        : EndsCall && message.IsAnswerWithoutEffect;

    private static bool HasLease(ClientView client) => client.Leases.Count > 0;

    private static Task Reset(CallInjection injection)
    {
        injection.Reset();
        return Task.CompletedTask;
    }

    private static CallFault OfMember(string name, EtcdFaults kind) =>
        new(name, kind, BeforeRequest, one => one.StrikeMemberAsync(kind)) { IsOfMember = true };
}
