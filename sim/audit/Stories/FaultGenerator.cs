using Vigil.Sim.Harness;

namespace Vigil.Sim.Audit;

/// <summary>Draws the faults of a round.</summary>
/// <param name="random">The source of random numbers.</param>
/// <param name="members">The number of members.</param>
/// <param name="clients">The clients, whose steps serve as anchors.</param>
/// <param name="focus">The area that the round focuses on.</param>
/// <param name="seconds">The approximate duration of the clients' scripts.</param>
/// <param name="isOurs">Whether the audit owns the processes and may kill and stop them.</param>
internal sealed class FaultGenerator(
    StoryRandom random, int members, AuditClient[] clients, Focus focus, int seconds, bool isOurs)
{
    private static readonly AuditFaultKind[] OfOne =
    [
        AuditFaultKind.Kill, AuditFaultKind.Kill, AuditFaultKind.Pause, AuditFaultKind.ResetClients,
        AuditFaultKind.StallClients, AuditFaultKind.StallAnswers, AuditFaultKind.SlowClients,
        AuditFaultKind.Defragment, AuditFaultKind.Snapshot,
    ];

    private static readonly AuditFaultKind[] OfSeveral =
    [
        .. OfOne, AuditFaultKind.Pause, AuditFaultKind.Pause, AuditFaultKind.KillAll, AuditFaultKind.Isolate,
        AuditFaultKind.Isolate, AuditFaultKind.IsolateIn, AuditFaultKind.IsolateOut, AuditFaultKind.SlowPeers,
        AuditFaultKind.ResetPeers, AuditFaultKind.MoveLeader, AuditFaultKind.Replace, AuditFaultKind.FreezeDisk,
        AuditFaultKind.FreezeDisk,
    ];

    /// <summary>Faults that can take leadership from a leader without its noticing, which matters for leases.</summary>
    private static readonly AuditFaultKind[] OfLeases =
    [
        AuditFaultKind.FreezeDisk, AuditFaultKind.FreezeDisk, AuditFaultKind.Pause, AuditFaultKind.Isolate,
        AuditFaultKind.Kill, AuditFaultKind.MoveLeader,
    ];

    /// <summary>Faults that separate a member from the others.</summary>
    private static readonly AuditFaultKind[] Absences =
    [
        AuditFaultKind.Isolate, AuditFaultKind.Isolate, AuditFaultKind.IsolateIn, AuditFaultKind.Pause,
        AuditFaultKind.Kill,
    ];

    /// <summary>Texts that servers log during long-running work, which must survive any fault.</summary>
    private static readonly string[] Said = ["compaction", "snapshot", "leader"];

    private bool IsOfMembers => focus == Focus.Members || (focus == Focus.Lease && members > 1);

    /// <summary>Draws the faults.</summary>
    public IEnumerable<AuditFault> Draw()
    {
        if (IsOfMembers && isOurs && random.Next(2) == 0 && DrawAbsence() is { } absence)
        {
            yield return absence;
        }

        // Half of the rounds have no faults: any violation is then caused by the servers alone.
        var most = IsOfMembers ? 4 : random.Next(2) * 3;
        for (var left = random.Next(most + 1); left > 0; left--)
        {
            var fault = One();
            if (isOurs)
            {
                yield return random.Next(4) == 0 ? AfterLogLine(fault) : fault;
            }
            else if (Cuts(fault.Kind))
            {
                yield return fault;
            }
        }
    }

    private AuditFault One()
    {
        var kinds = members == 1 ? OfOne : focus == Focus.Lease && random.Next(3) > 0 ? OfLeases : OfSeveral;
        var kind = focus == Focus.Compaction && random.Next(2) == 0
            ? AuditFaultKind.Kill
            : kinds[random.Next(kinds.Length)];
        var client = random.Next(clients.Length);
        var isAnchored = random.Next(2) == 0 && clients[client].Steps.Count > 0;
        return new AuditFault(
            kind,
            members == 1 ? 0 : random.Next(3) == 0 ? AuditFault.Leader : random.Next(AuditFault.Follower, members),
            random.Next(isAnchored ? 1 << random.Next(1, 12) : 1000 * seconds),
            random.Next(2) == 0 ? random.Next(10, 1_500) : random.Next(1_500, 2_000 * Math.Max(seconds, 4)))
        {
            Client = isAnchored ? client : null,
            Step = isAnchored ? Anchor(clients[client].Steps) : 0,
        };
    }

    /// <summary>
    /// Moves a fault into the middle of a server's work, by waiting for a log line. It waits from the start of the
    /// round, so that no line is missed.
    /// </summary>
    private AuditFault AfterLogLine(AuditFault fault) => fault with
    {
        Client = null,
        Step = 0,
        AtMs = random.Next(2) * random.Next(100),
        Printed = focus == Focus.Compaction ? Said[0] : Said[random.Next(Said.Length)],
        Member = random.Next(2) == 0 ? AuditFault.Printer : fault.Member,
    };

    /// <summary>Takes a member away while a client writes a lot; null when no client does.</summary>
    private AuditFault? DrawAbsence()
    {
        var much = clients.SelectMany((one, client) => one.Steps.Select((step, place) => (step, client, place)))
            .Where(one => one.step is { Do: PutStep, Times: > 100 }).OrderBy(one => one.place).ToArray();
        if (much.Length == 0)
        {
            return null;
        }

        // Choose one of the first, because the round may end before the others.
        var (_, client, place) = much[random.Next(Math.Min(2, much.Length))];
        var member = random.Next(4) == 0 ? AuditFault.Leader : random.Next(AuditFault.Follower, members);
        return new AuditFault(Absences[random.Next(Absences.Length)], member, random.Next(1_000), 0)
        {
            Client = client,
            Step = place,
            UntilStep = place + 1,
        };
    }

    /// <summary>Draws the step that a fault is anchored to, preferring those that cause work in the servers.</summary>
    private int Anchor(IReadOnlyList<AuditStep> steps)
    {
        int[] heavy =
        [
            .. Enumerable.Range(0, steps.Count).Where(i => steps[i] is { Do: CompactStep } or { Times: > 50 }),
        ];
        return heavy.Length > 0 && random.Next(2) == 0
            ? heavy[random.Next(heavy.Length)]
            : random.Next(steps.Count);
    }

    /// <summary>
    /// Whether a fault needs no control over the processes: it affects connections with clients, or is an operator's
    /// request.
    /// </summary>
    private static bool Cuts(AuditFaultKind kind) => kind is AuditFaultKind.ResetClients or AuditFaultKind.StallClients
        or AuditFaultKind.StallAnswers or AuditFaultKind.SlowClients or AuditFaultKind.Defragment
        or AuditFaultKind.Snapshot or AuditFaultKind.MoveLeader;
}
