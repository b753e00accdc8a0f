namespace Vigil.Sim.Harness;

/// <summary>Options of servers and clients that are off by default, and limits that only large loads reach.</summary>
[Flags]
internal enum Tuning
{
    /// <summary>The defaults.</summary>
    None = 0,

    /// <summary>Members compare their content every few seconds.</summary>
    CorruptCheck = 1,

    /// <summary>Members save a snapshot after a few entries, whatever their size.</summary>
    SnapshotCount = 2,

    /// <summary>Members keep few bytes of their log for followers.</summary>
    ShortCatchUp = 4,

    /// <summary>Members drop messages of others when a few are waiting.</summary>
    FewMessages = 8,

    /// <summary>The log splits its work into the smallest pieces.</summary>
    SmallLog = 16,

    /// <summary>A watcher's buffer has room for the bytes of a few events.</summary>
    SmallBuffers = 32,

    /// <summary>Clients send each request to the next server.</summary>
    RoundRobin = 64,
}
