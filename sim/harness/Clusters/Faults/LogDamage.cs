using Vigil.Core;
using Vigil.Raft;
using Vigil.Replica;
using Vigil.Storage;

namespace Vigil.Sim.Harness;

/// <summary>Damage that no checksum shows, so that only a comparison with other members can find it.</summary>
internal static class LogDamage
{
    /// <summary>Changes the value of the first put of a key that a start would apply.</summary>
    /// <param name="log">What was read from the disk.</param>
    /// <param name="key">The key.</param>
    /// <param name="isCut">Whether the entry also loses its last byte, so that it can't be applied at all.</param>
    /// <returns>Null if the log has no such put after its snapshot.</returns>
    public static Recovered? ChangeValue(Recovered log, string key, bool isCut = false)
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
                entries[i] = entry with { Data = changed.Write().AsMemory(..^(isCut ? 1 : 0)) };
                return log with { Entries = entries };
            }
        }

        return null;
    }
}
