using System.Text;

namespace Vigil.Sim.RaceFinder;

/// <summary>The uses of all instrumented assemblies of this process, by the numbers that their code passes.</summary>
/// <remarks>
/// The upper bits of a number are the assembly's slot. It follows from the assembly's name, so that an instrumented
/// copy serves other processes too. Assemblies are added one at a time.
/// </remarks>
internal static class SharedUses
{
    /// <summary>The maximum number of uses in an assembly.</summary>
    public const int MaxCount = 1 << IndexBits;

    private const int IndexBits = 19;
    private const int Slots = 1 << (31 - IndexBits);

    private static readonly SharedUse[]?[] BySlot = new SharedUse[Slots][];
    private static readonly Dictionary<string, int> Numbers = new(StringComparer.Ordinal);

    /// <summary>The uses of all assemblies.</summary>
    public static IEnumerable<SharedUse> All => BySlot.SelectMany(static uses => uses ?? []);

    /// <summary>The use with a number.</summary>
    public static SharedUse Find(int number) => BySlot[number >> IndexBits]?[number & (MaxCount - 1)]
        ?? throw new InvalidOperationException("Instrumented code was loaded without its table of uses.");

    /// <summary>The number for the first use of an assembly that has not been added yet.</summary>
    public static int FirstOf(string assembly)
    {
        var slot = assembly.Aggregate(0, static (hash, letter) => ((hash * 31) + letter) % Slots);
        while (BySlot[slot] is not null)
        {
            slot = (slot + 1) % Slots;
        }

        return slot << IndexBits;
    }

    /// <summary>The <see cref="SharedUse.Number"/> of all uses of something.</summary>
    public static int NumberOf(string what)
    {
        lock (Numbers)
        {
            Numbers.TryAdd(what, Numbers.Count);
            return Numbers[what];
        }
    }

    /// <summary>Writes uses for <see cref="Add"/>.</summary>
    public static byte[] Write(IReadOnlyList<SharedUse> uses)
    {
        using var bytes = new MemoryStream();
        using (var writer = new BinaryWriter(bytes, Encoding.UTF8, leaveOpen: true))
        {
            writer.Write(uses.Count);
            foreach (var use in uses)
            {
                writer.Write(use.What);
                writer.Write(use.Name);
                writer.Write((byte)use.Kind);
                writer.Write(use.Where);
                writer.Write(use.Member);
                writer.Write(use.Parts?.Text ?? "");
                writer.Write(use.Field?.Class ?? "");
                writer.Write(use.Field?.Name ?? "");
            }
        }

        return bytes.ToArray();
    }

    /// <summary>Adds the uses of an assembly.</summary>
    /// <param name="first">The result of <see cref="FirstOf"/>.</param>
    /// <param name="written">The result of <see cref="Write"/>.</param>
    /// <param name="owner">Whose code it is.</param>
    public static void Add(int first, byte[] written, CodeOwner owner)
    {
        using var reader = new BinaryReader(new MemoryStream(written));
        var uses = new SharedUse[reader.ReadInt32()];
        for (var i = 0; i < uses.Length; i++)
        {
            var what = reader.ReadString();
            uses[i] = new SharedUse(what, reader.ReadString(), (UseKind)reader.ReadByte(), reader.ReadString())
            {
                Member = reader.ReadString(),
                Parts = reader.ReadString() is [_, ..] parts ? new FieldParts(parts) : null,
                Field = (reader.ReadString(), reader.ReadString()) is ([_, ..], _) field ? field : null,
                Owner = owner,
                Number = NumberOf(what),
            };
        }

        BySlot[first >> IndexBits] = uses;
    }
}
