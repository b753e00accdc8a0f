using Vigil.Model;

namespace Vigil.Sim.Sweeps;

/// <summary>Formats changes and events concisely for a page.</summary>
internal static class EventText
{
    /// <summary>Formats an event as it was delivered.</summary>
    public static string Of(WatchEvent e) => $"{Of(e.Type, e.Kv)} @{e.Revision}";

    /// <summary>Formats a change without its revision.</summary>
    public static string Of(ChangeType type, KeyValue kv) =>
        type == ChangeType.Put ? $"{kv.Key}={kv.Value.ToBrief()}" : $"{kv.Key} deleted";
}
