using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>A flipped bit in a value file of a member. At most one file is damaged at a time.</summary>
/// <param name="member">The member.</param>
/// <param name="choices">Selects the file and the bit.</param>
internal sealed class ValueDamage(MemberHost member, ChoiceStream choices)
{
    /// <summary>The damaged file, its content since the damage, and the wrong bit; null for none.</summary>
    private (DiskImage Disk, string Name, byte[] Bytes, int Bit)? _damaged;

    /// <summary>Flips a bit in a value file, or chooses not to.</summary>
    /// <returns>The file's name; null if nothing was changed.</returns>
    public string? Inject()
    {
        var (disk, names) = (member.Disk, member.ValueFiles);
        if (_damaged is not null || names.Count == 0 || Below("rot", 2) == 0)
        {
            return null;
        }

        var name = names[Below("rot.file", names.Count)];
        var bit = Below("rot.bit", 8 * disk.Read(name).Length);
        disk.Flip(name, bit);
        _damaged = (disk, name, disk.Read(name), bit);
        return name;

        int Below(string site, int bound) => choices.Next(ChoiceKind.Disk, site, bound);
    }

    /// <summary>Undoes <see cref="Inject"/>, unless the file was deleted since.</summary>
    public void Repair()
    {
        if (_damaged is var (disk, name, bytes, bit) && disk.Names.Contains(name)
            && disk.Read(name).SequenceEqual(bytes))
        {
            disk.Flip(name, bit);
        }

        _damaged = null;
    }

    /// <summary>Whether a failure names the damaged file.</summary>
    public bool Explains(Exception failure) =>
        _damaged is { Name: var name } && failure.Message.Contains(name, StringComparison.Ordinal);
}
