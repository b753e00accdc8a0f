using FsCheck.Fluent;
using Vigil.Model;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Etcd;

/// <summary>Generates scripts with FsCheck, from a seed that is one of the execution's choices.</summary>
internal sealed class ScriptGenerator
{
    private const int MaxSteps = 12;

    /// <summary>Each step has a choice with this bound, whose simplest value removes the step.</summary>
    private const int KeepBound = 8;

    /// <summary>The step whose deletion is repeated until no key is left.</summary>
    private static readonly Write[] DeleteAll = [new(Deletes: true, Key: 0, Value: 0)];

    private static readonly global::FsCheck.Gen<Write[][]> Scripts = CreateGenerator();

    private readonly string[] _keys;
    private readonly ScriptData _data;

    /// <inheritdoc cref="EtcdScript.Generate" path="/exception"/>
    public ScriptGenerator(string prefix, IReadOnlyList<string>? names, IReadOnlyList<string>? values)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        _keys = [.. (names ?? ["a", "b", "c", "d"]).Select(name => prefix + name).Distinct()];
        _data = new ScriptData(prefix, _keys, HasOwnNames: names is not null, values);
        if (_keys.Length == 0 || values is [])
        {
            throw new ArgumentException("A list of names or values is empty. Add an element, or omit the list.");
        }

        if (_keys.Contains(""))
        {
            throw new ArgumentException("etcd rejects an empty key. Set a prefix, or remove the empty name.");
        }
    }

    /// <summary>Generates a value from a seed that the execution chooses and records.</summary>
    public static T Sample<T>(global::FsCheck.Gen<T> generator, SimWorld world, string site, int size) =>
        generator.Sample(1, new global::FsCheck.Rnd((ulong)world.Choose(site, int.MaxValue)), size)[0];

    /// <summary>Generates the script of an execution.</summary>
    public EtcdScript Generate(SimWorld world)
    {
        var liveKeys = new SortedSet<string>(StringComparer.Ordinal);
        var steps = new List<KvRequest[]>();
        foreach (var (index, writes) in Sample(Scripts, world, "script.seed", MaxSteps).Index())
        {
            // Removed steps are resolved too, so that shrinking doesn't change the other steps.
            var step = Resolve(writes, liveKeys, uniqueValue: $"{index + 1}");
            steps.Add(world.Choose($"script.step{index}", KeepBound) > 0 ? step : []);
        }

        var neverRan = $"the generated script of \"{_data.Prefix}\" never ran to its end; "
            + "await etcd.RunAsync with that script, or remove the script";
        world.Tally.Expected.Add(neverRan, 0);
        return new EtcdScript([.. steps]) { Data = _data, NeverRan = neverRan };
    }

    private static global::FsCheck.Gen<Write[][]> CreateGenerator()
    {
        var index = Gen.Choose(0, ushort.MaxValue);
        var write =
            from deletes in Gen.Elements(false, false, false, true, true)
            from key in index
            from value in index
            select new Write(deletes, key, value);
        var deleteAll = Gen.Constant(DeleteAll);
        var step = Gen.Frequency(
            (1, write.ArrayOf(0)), (9, write.ArrayOf(1)), (3, write.ArrayOf(3)), (1, deleteAll));
        var putSeveral = write.ArrayOf(4)
            .Select(static writes => writes.Select(static (one, key) => new Write(false, key, one.Value)).ToArray());
        return
            from first in Gen.OneOf(step, putSeveral)
            from length in Gen.Choose(2, MaxSteps - 1)
            from rest in step.ArrayOf(length)
            select rest.Prepend(first).ToArray();
    }

    /// <summary>Aims deletions at keys that exist. A step without writes changes an unrelated key.</summary>
    private KvRequest[] Resolve(Write[] writes, SortedSet<string> liveKeys, string uniqueValue)
    {
        // etcd rejects a transaction that writes a key twice.
        var requests = new SortedDictionary<string, KvRequest>(StringComparer.Ordinal);
        foreach (var write in writes == DeleteAll ? Enumerable.Repeat(writes[0], Math.Max(1, liveKeys.Count)) : writes)
        {
            if (write.Deletes && liveKeys.Count > 0)
            {
                var key = liveKeys.ElementAt(write.Key % liveKeys.Count);
                liveKeys.Remove(key);
                requests[key] = EtcdScript.DeleteOf(key);
            }
            else
            {
                var key = _keys[write.Key % _keys.Length];
                liveKeys.Add(key);
                requests[key] = EtcdScript.PutOf(key, _data.Values?[write.Value % _data.Values.Count] ?? uniqueValue);
            }
        }

        return writes is [] ? [new PutRequest(EtcdScript.OtherKey, Blob.Utf8(uniqueValue))] : [.. requests.Values];
    }

    private sealed record Write(bool Deletes, int Key, int Value);
}
