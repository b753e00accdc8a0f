namespace Vigil.Sim.Etcd;

/// <summary>Selects the keys and values of a generated <see cref="EtcdScript"/> parameter.</summary>
/// <param name="prefix">The prefix of the keys.</param>
[AttributeUsage(AttributeTargets.Parameter)]
public sealed class KeysAttribute(string prefix) : Attribute
{
    /// <summary>Gets the prefix of the keys.</summary>
    public string Prefix => prefix;

    /// <summary>Gets or sets the names that follow the prefix. The default is a, b, c and d.</summary>
    public string[]? Names { get; set; }

    /// <summary>Gets or sets the values to choose from. By default, each step writes a different number.</summary>
    public string[]? Values { get; set; }
}
