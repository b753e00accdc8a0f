using Vigil.Core;
using Vigil.Raft;
using Vigil.Server.Node.Machine;
using Vigil.Storage;

namespace Vigil.Sim.Harness.Workloads.Faults;

/// <summary>Damage that no checksum shows, so that only a comparison with other members can find it.</summary>
internal static class LogDamage
{
    /// <summary>Changes the value of the first put of a key that a start would apply.</summary>
    /// <returns>Null if the log has no such put after its snapshot.</returns>
    public static Recovered? ChangeValue(Recovered log, string key)
    {
        Entry[] entries = [.. log.Entries];
        for (var i = 0; i < entries.Length; i++)
        {
            if (entries[i] is { Kind: EntryKind.Normal, Data.IsEmpty: false } entry
                && entry.Index > log.Snapshot?.Index && StoreProposal.Is(entry.Data)
                && StoreProposal.Read(entry.Data) is { Command: WriteCommand { Op: PutOp put } } proposal
                && put.Key == key)
            {
                var changed = proposal with { Command = new WriteCommand(put with { Value = "damaged" }) };
                entries[i] = entry with { Data = changed.Write() };
                return log with { Entries = entries };
            }
        }

        return null;
    }
}
