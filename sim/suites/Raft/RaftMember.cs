using Vigil.Raft;
using Vigil.Replica;
using Vigil.Seams;

namespace Vigil.Sim.Suites;

/// <summary>The point at which a node crashes while it processes a <see cref="Ready"/>.</summary>
internal enum RaftCrash
{
    BeforeWrite,
    BeforeSync,
    BeforeSend,
    WhileApplying,

    /// <summary>Before the sync of entries that replace others.</summary>
    WhileReplacing,
}

/// <summary>One machine: a disk that survives crashes, and a node and application that do not.</summary>
internal sealed class RaftMember(ulong id)
{
    public ulong Id => id;

    public RaftDisk Disk { get; } = new();

    /// <summary>The node; null while it is down.</summary>
    public RaftNode? Node { get; private set; }

    public RaftState State { get; set; }

    /// <summary>The ticks left in this round.</summary>
    public int Ticks { get; set; }

    /// <summary>The point at which it crashes when it next has something to persist; null for none.</summary>
    public RaftCrash? CrashAt { get; set; }

    /// <summary>The pending proposals of its clients, by number.</summary>
    public HashSet<int> Waiting { get; } = [];

    /// <summary>Assigns the numbers of its clients' reads.</summary>
    public BootUniqueIds ReadNumbers { get; private set; } = FromOne();

    /// <summary>The pending reads of its clients.</summary>
    public HashSet<long> Reading { get; } = [];

    /// <summary>The term in which it campaigned for a leadership transfer; 0 for none.</summary>
    public long TransferTerm { get; set; }

    public void Start(RaftOptions options, IEntropy entropy, BootUniqueIds readNumbers)
    {
        ReadNumbers = readNumbers;
        Node = new RaftNode(options, entropy, Disk.HardState, Disk.Snapshot, Disk.Entries);
        State = Disk.Snapshot is { } snapshot ? RaftState.Read(snapshot.Data) : default;
    }

    /// <summary>Crashes the machine, which keeps only its disk.</summary>
    /// <param name="kept">The number of unsynced writes that the disk keeps.</param>
    public void Crash(int kept)
    {
        Disk.Crash(kept);
        Node = null;
        State = default;
        CrashAt = null;
        Waiting.Clear();
        Reading.Clear();
        Ticks = 0;
    }

    /// <summary>Numbers that are the same after each restart.</summary>
    public static BootUniqueIds FromOne() => new(now: 0, new Zero(), "");

    private sealed class Zero : IEntropy
    {
        public int Next(string site, int bound) => 0;
    }
}
