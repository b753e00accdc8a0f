using System.Globalization;

namespace Vigil.Sim.Engine;

/// <summary>Counts the executions in which each situation occurred, and checks the required shares.</summary>
internal sealed record SituationTally
{
    private readonly MarkCounts _occurred = new();

    /// <summary>The required percentage of each situation, summed over the executions.</summary>
    private readonly MarkCounts _required = new();

    /// <summary>The same for situations that generated workloads reach by chance.</summary>
    private readonly MarkCounts _expected = new();
    private long _executions;

    /// <summary>Describes the first required situation that was too rare; null if there is none.</summary>
    public string? Shortfall => _required.All
        .Where(required => 100 * _occurred[required.Key] < required.Value)
        .Select(required => string.Create(
            CultureInfo.InvariantCulture,
            $"{required.Key} occurred in {_occurred[required.Key]:n0} of {_executions:n0} sampled executions, but the "
                + $"test requires {required.Value / _executions}%. Check that the clients and the enabled faults can "
                + $"cause this situation, or lower the share."))
        .FirstOrDefault() ?? UnlikelyShortfall;

    /// <summary>A count three standard deviations below its expectation isn't bad luck.</summary>
    private string? UnlikelyShortfall => _expected.All
        .Select(static expected => (Name: expected.Key, Count: expected.Value / 100.0))
        .Where(expected => _occurred[expected.Name] < expected.Count - (3 * Math.Sqrt(expected.Count)))
        .Select(expected => string.Create(
            CultureInfo.InvariantCulture,
            $"The situation \"{expected.Name}\" occurred in {_occurred[expected.Name]:n0} of {_executions:n0} "
            + $"executions, but the check needs {expected.Count:n0}. Look for calls that always fail."))
        .FirstOrDefault();

    /// <summary>Counts an execution, if it is sampled.</summary>
    public void Add(ExecutionSituations execution)
    {
        if (!execution.IsSampled)
        {
            return;
        }

        _occurred.Add(execution.Occurred);
        _required.Add(execution.Required);
        _expected.Add(execution.Expected);
        _executions++;
    }

    /// <summary>Describes the counts for a result line; null if the test has no situations.</summary>
    public string? Describe()
    {
        var counts = _occurred.All.OrderByDescending(static count => count.Value)
            .Select(static count => string.Create(CultureInfo.InvariantCulture, $"{count.Key} {count.Value:n0}"));
        return _executions == 0 ? null : $"sampled executions by situation: {string.Join(", ", counts)}";
    }
}
