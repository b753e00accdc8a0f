using System.Collections.Immutable;
using Vigil.Model;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Etcd;

/// <summary>
/// Represents an immutable sequence of writes that a <see cref="SimEtcd"/> performs while it injects faults.
/// </summary>
public sealed class EtcdScript
{
    /// <summary>A key that the test doesn't use. Writes to this key only advance the revision.</summary>
    internal static readonly Blob OtherKey = Blob.Utf8("~other");

    /// <summary>Initializes a new instance of the <see cref="EtcdScript"/> class that contains no writes.</summary>
    public EtcdScript()
        : this([])
    {
    }

    internal EtcdScript(ImmutableList<KvRequest[]> steps) => Steps = steps;

    /// <summary>Gets the keys and values that faults may add; null unless the whole script was generated.</summary>
    internal ScriptData? Data { get; init; }

    /// <summary>Gets the failure of a test that never runs this script; null unless a part was generated.</summary>
    internal string? NeverRan { get; init; }

    /// <summary>Gets the transactions. Shrinking empties a step, so that later faults keep their positions.</summary>
    internal ImmutableList<KvRequest[]> Steps { get; }

    /// <summary>Generates a script of up to 12 puts, deletions and transactions.</summary>
    /// <remarks>If the test fails, the script is shrunk.</remarks>
    /// <param name="world">The world of the execution, whose seed determines the script.</param>
    /// <param name="prefix">The prefix of the keys.</param>
    /// <param name="names">The key names that follow the prefix, or <see langword="null"/> for a, b, c and d.</param>
    /// <param name="values">
    /// The values to choose from, or <see langword="null"/> to write a different number in each step.
    /// </param>
    /// <exception cref="ArgumentException">A list is empty, or a key would be empty.</exception>
    public static EtcdScript Generate(
        SimWorld world, string prefix, IReadOnlyList<string>? names = null, IReadOnlyList<string>? values = null)
    {
        ArgumentNullException.ThrowIfNull(world);
        return new ScriptGenerator(prefix, names, values).Generate(world);
    }

    /// <summary>Returns a new script that consists of this script followed by a put.</summary>
    /// <exception cref="ArgumentException">The key is empty.</exception>
    public EtcdScript Put(string key, string value) => new(Steps.Add([PutOf(key, value)])) { NeverRan = NeverRan };

    /// <summary>Returns a new script that consists of this script followed by the deletion of a key.</summary>
    /// <exception cref="ArgumentException">The key is empty.</exception>
    public EtcdScript Delete(string key) => new(Steps.Add([DeleteOf(key)])) { NeverRan = NeverRan };

    /// <summary>Returns a string that lists the writes.</summary>
    public override string ToString() =>
        string.Join("; ", Steps.Where(static step => step.Length > 0).Select(EtcdText.Of));

    internal static KvRequest PutOf(string key, string value)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        ArgumentNullException.ThrowIfNull(value);
        return new PutRequest(Blob.Utf8(key), Blob.Utf8(value));
    }

    internal static KvRequest DeleteOf(string key)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        return new DeleteRangeRequest(KeyRange.Of(Blob.Utf8(key)));
    }
}
