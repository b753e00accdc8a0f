namespace Vigil.Model;

/// <summary>What happened to a key.</summary>
internal enum ChangeType
{
    /// <summary>The key was created or modified.</summary>
    Put,

    /// <summary>The key was deleted.</summary>
    Delete,
}

/// <summary>One change of one key: what a watch delivers as an event.</summary>
/// <param name="Type">Put or delete.</param>
/// <param name="Kv">The pair after the change; for a deletion only the key and mod_revision are set.</param>
/// <param name="PrevKv">The pair before the change; null when the key did not exist.</param>
/// <param name="Sub">The sub-revision: the change's index within its revision, from 0.</param>
internal sealed record Change(ChangeType Type, KeyValue Kv, KeyValue? PrevKv, int Sub)
{
    /// <summary>The revision of the change.</summary>
    public long Revision => Kv.ModRevision;

    /// <summary>A readable form for reports.</summary>
    public override string ToString() => $"{(Type == ChangeType.Put ? "PUT" : "DELETE")} {Kv} at {Revision}.{Sub}";
}
