namespace Vigil.Sim.Engine;

/// <summary>The situations of one execution. A <see cref="SituationTally"/> sums them.</summary>
internal sealed record ExecutionSituations
{
    /// <summary>Whether the execution counts toward the shares.</summary>
    public bool IsSampled { get; private set; }

    /// <summary>1 for each situation that has occurred, and 0 for the others.</summary>
    public MarkCounts Occurred { get; } = new();

    /// <summary>The percentage of the executions in which the test requires each situation.</summary>
    public MarkCounts Required { get; } = new();

    /// <summary>The chance of each situation that a generated workload must have, in percent.</summary>
    public MarkCounts Expected { get; } = new();

    /// <summary>Makes the execution count, and names the situations that can occur.</summary>
    public void Begin(IEnumerable<string> situations)
    {
        IsSampled = true;
        foreach (var situation in situations)
        {
            Occurred.Add(situation, 0);
        }
    }

    /// <summary>Records that a situation has occurred.</summary>
    /// <returns>False if the situation had already occurred.</returns>
    public bool Record(string situation)
    {
        var isFirst = Occurred[situation] == 0;
        Occurred.Add(situation, isFirst ? 1 : 0);
        return isFirst;
    }

    /// <summary>Records a requirement. The highest share of a situation applies.</summary>
    public void Require(string situation, int percent) =>
        Required.Add(situation, Math.Max(0, percent - Required[situation]));

    /// <summary>Makes the execution count, and records whether a situation occurred, with its chance.</summary>
    public void Expect(string situation, bool hasOccurred, int percent)
    {
        IsSampled = true;
        Occurred.Add(situation, hasOccurred ? 1 : 0);
        Expected.Add(situation, percent);
    }
}
