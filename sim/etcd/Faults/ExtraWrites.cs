using Vigil.Model;

namespace Vigil.Sim.Etcd;

/// <summary>Adds writes to a generated script: a burst, a neighbor's key, and boundary keys and values.</summary>
/// <param name="context">The state of the script.</param>
/// <param name="data">The keys and values of the script.</param>
internal sealed class ExtraWrites(FaultContext context, ScriptData data)
{
    /// <summary>The values of the script itself are smaller.</summary>
    private const int FirstValue = 100;

    /// <summary>More than the 64 KiB window of an HTTP/2 stream.</summary>
    private static readonly string LargeValue = new('9', 70_000);

    private bool _hasBurst;

    private Variation Variation => context.Servers.Variation;

    /// <summary>Chooses the writes that follow a step of the script. Most steps have none.</summary>
    /// <param name="site">The site of the step.</param>
    public List<KvRequest[]> After(string site)
    {
        List<KvRequest[]> steps = [];
        if (data.Neighbor is { } neighbor && Variation.OnceIn($"{site}.neighbor", 12))
        {
            steps.Add([EtcdScript.PutOf(neighbor, NextValue())]);
        }

        if (context.Allows(EtcdFaults.BoundaryData) && context.OnceIn($"{site}.boundary", 3))
        {
            var key = context.Choose($"{site}.boundary-key", data.BoundaryKeys);
            steps.Add([EtcdScript.PutOf(key, ChooseBoundaryValue(site))]);
        }

        if (!_hasBurst && Variation.OnceIn($"{site}.burst", 60))
        {
            _hasBurst = true;
            var count = Variation.Choose($"{site}.burst-size", 20, 20, 20, 20, 40, 40, 40, 120);
            var keys = Variation.Choose($"{site}.burst-keys", 1, data.Keys.Count);
            context.Log(StoreHistory.TraceName, $"a burst of {count} writes");
            steps.AddRange(Enumerable.Range(0, count)
                .Select(index => new[] { EtcdScript.PutOf(data.Keys[index % keys], NextValue()) }));
        }

        return steps;
    }

    private string NextValue()
    {
        var number = ++context.Servers.ExtraWrites;
        return data.Values?[number % data.Values.Count] ?? $"{FirstValue + number}";
    }

    private string ChooseBoundaryValue(string site) => data.Values is not null
        ? NextValue()
        : context.Choose($"{site}.boundary-value", "0", "", "", LargeValue);
}
