namespace Vigil.Sim.Etcd;

/// <summary>Represents a change to one key, independent of any client library.</summary>
/// <param name="Key">The key, as UTF-8 text.</param>
/// <param name="Value">The new value as UTF-8 text, or <see langword="null"/> for a deletion.</param>
/// <param name="Revision">The revision of the change, which etcd reports as <c>mod_revision</c>.</param>
public readonly record struct EtcdEvent(string Key, string? Value, long Revision);
