using Vigil.Model;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Etcd;

/// <summary>Notes what a test must do in some execution, so that a test that checked nothing fails.</summary>
internal sealed class Expectations(SimWorld world)
{
    private const string NoFault = "no fault was injected; await etcd.RunAsync while a client is running, or set "
        + "Faults = EtcdFaults.None if the test needs no faults";

    private const string AllRejected = "etcd rejected every call of the clients; correct their requests";
    private const string WritesRejected = "etcd rejected every write of the clients; correct their requests";

    private readonly HashSet<KeyRange> _used = [];
    private readonly List<(Blob[] Keys, string Advice)> _unused = [];

    /// <summary>Expects a fault, unless the test has turned all faults off.</summary>
    public void ExpectFaults(EtcdFaults enabled)
    {
        if ((enabled & ~EtcdFaults.BoundaryData) != EtcdFaults.None)
        {
            world.Tally.Expected.Add(NoFault, 0);
        }
    }

    /// <summary>Counts an injected fault.</summary>
    public void CountFault() => world.Tally.Expected.Add(NoFault, 1);

    /// <summary>Counts a response, so that the test fails if all calls or all writes are rejected.</summary>
    public void CountResponse(string method, bool isAccepted)
    {
        world.Tally.Expected.Add(AllRejected, isAccepted ? 1 : 0);
        if (EtcdMessages.WritesKeys(method))
        {
            world.Tally.Expected.Add(WritesRejected, isAccepted ? 1 : 0);
        }
    }

    /// <summary>Expects some client to use a key of a generated script.</summary>
    public void BeginScript(ScriptData? data)
    {
        if (data is not null)
        {
            var advice = $"no client read, wrote or watched a generated key, such as \"{data.Keys[0]}\"; "
                + "give the script the prefix and the names that your code uses";
            world.Tally.Expected.Add(advice, 0);
            _unused.Add(([.. data.Keys.Select(Blob.Utf8)], advice));
            CountUsedKeys(_used);
        }
    }

    /// <summary>Notes the ranges of a client's request.</summary>
    public void Use(IEnumerable<KeyRange> ranges) => CountUsedKeys([.. ranges.Where(_used.Add)]);

    private void CountUsedKeys(IReadOnlyCollection<KeyRange> ranges)
    {
        foreach (var script in _unused.FindAll(script => ranges.Any(range => script.Keys.Any(range.Contains))))
        {
            world.Tally.Expected.Add(script.Advice, 1);
            _unused.Remove(script);
        }
    }
}
