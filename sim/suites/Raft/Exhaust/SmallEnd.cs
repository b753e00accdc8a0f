using Vigil.Raft;

namespace Vigil.Sim.Suites;

/// <summary>Checks the final state of an execution of a small scope.</summary>
internal static class SmallEnd
{
    private const int MaxTicks = 400;
    private const int MaxMessages = 10_000;

    /// <summary>
    /// Checks convergence: given time and in-order delivery, a leader is elected, its proposal is committed, and all
    /// voters reach the same state. Watches must already have received all their events.
    /// </summary>
    /// <param name="machines">The machines in their final state, from which they continue to run.</param>
    /// <returns>The violation; null for none.</returns>
    public static RaftViolation? Converge(IReadOnlyList<SmallMachine> machines)
    {
        try
        {
            foreach (var machine in machines)
            {
                machine.Store?.Drain();
            }

            var isProposed = false;
            var flights = new Queue<Message>();
            foreach (var machine in machines)
            {
                machine.Draws = true;
            }

            for (var tick = 0; tick < MaxTicks; tick++)
            {
                foreach (var machine in machines)
                {
                    machine.Tick();
                    Work(machine, flights);
                }

                for (var i = 0; i < MaxMessages && flights.TryDequeue(out var message); i++)
                {
                    var to = machines[(int)message.To - 1];
                    to.Feed(new SmallEvent(SmallKind.Arrive, (int)to.Id), message, static _ => 0);
                    Take(to, flights);
                    if (message.Kind == MessageKind.InstallSnapshot)
                    {
                        var from = machines[(int)message.From - 1];
                        from.Node.ReportSnapshot(message.To, arrived: true);
                        Work(from, flights);
                    }
                }

                var leader = machines.Where(machine => machine.Node.Role == RaftRole.Leader)
                    .MaxBy(machine => machine.Node.Term);
                if (leader is null)
                {
                    continue;
                }

                if (!isProposed)
                {
                    isProposed = leader.Node.Propose(new byte[] { byte.MaxValue });
                    Work(leader, flights);
                }
                else if (machines.Where(machine => leader.Node.Conf.IsVoter(machine.Id))
                    .All(machine => machine.State == leader.State && machine.State.Index == leader.Node.Log.Last))
                {
                    return null;
                }
            }

            return new RaftViolation(
                RaftLaw.Convergence, $"after {MaxTicks} ticks without faults the members do not agree", 0);
        }
        catch (Exception failure)
        {
            return new RaftViolation(RaftLaw.InvariantHeld, $"after the end: {failure.Message}", 0);
        }
    }

    private static void Work(SmallMachine machine, Queue<Message> flights)
    {
        machine.Work(static _ => 0);
        Take(machine, flights);
    }

    private static void Take(SmallMachine machine, Queue<Message> flights)
    {
        foreach (var message in machine.Sent)
        {
            flights.Enqueue(message);
        }

        machine.Clear();
    }
}
