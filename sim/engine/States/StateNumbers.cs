using System.Runtime.InteropServices;

namespace Vigil.Sim.Engine;

/// <summary>Numbers the hashes of states from 0, in the order of their discovery.</summary>
/// <remarks>A table with linear probing. A slot takes 12 bytes, where a dictionary takes 28.</remarks>
internal sealed class StateNumbers
{
    private Slot[] _slots = new Slot[1024];

    /// <summary>The number of hashes.</summary>
    public int Count { get; private set; }

    /// <summary>Gets the number of a hash, and returns whether the hash is new.</summary>
    public bool TryAdd(ulong hash, out int number)
    {
        if (Count >= _slots.Length / 4 * 3)
        {
            Grow();
        }

        ref var slot = ref SlotOf(hash);
        var isNew = slot.IsEmpty;
        if (isNew)
        {
            slot = new Slot(hash, ++Count);
        }

        number = slot.NumberFromOne - 1;
        return isNew;
    }

    /// <summary>Returns the number of a hash; -1 if the hash is unknown.</summary>
    public int Find(ulong hash) => SlotOf(hash).NumberFromOne - 1;

    /// <summary>Loads the slots of hashes into the processor's cache, so that their cache misses overlap.</summary>
    public void Prefetch(ReadOnlySpan<ulong> hashes)
    {
        var (slots, mask) = (_slots, (ulong)_slots.Length - 1);
        foreach (var hash in hashes)
        {
            _ = Volatile.Read(in slots[(int)(hash & mask)].NumberFromOne);
        }
    }

    private ref Slot SlotOf(ulong hash)
    {
        var mask = _slots.Length - 1;
        var index = (int)(hash & (ulong)mask);
        while (!_slots[index].IsEmpty && _slots[index].Hash != hash)
        {
            index = (index + 1) & mask;
        }

        return ref _slots[index];
    }

    private void Grow()
    {
        var old = _slots;
        _slots = new Slot[2 * old.Length];
        foreach (var slot in old)
        {
            if (!slot.IsEmpty)
            {
                SlotOf(slot.Hash) = slot;
            }
        }
    }

    [StructLayout(LayoutKind.Sequential, Pack = 4)]
    private readonly struct Slot(ulong hash, int numberFromOne)
    {
        public readonly ulong Hash = hash;
        public readonly int NumberFromOne = numberFromOne;

        public bool IsEmpty => NumberFromOne == 0;
    }
}
