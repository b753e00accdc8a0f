namespace Vigil.Properties.Sequential;

/// <summary>The options of a watch. Each target uses the options that its API has.</summary>
internal sealed record WatchSettings
{
    public bool PrevKv { get; init; }

    public bool NoPut { get; init; }

    public bool NoDelete { get; init; }

    public bool ProgressNotify { get; init; }

    public bool Fragment { get; init; }

    public bool SnapshotFirst { get; init; }

    public bool FromLastRevision { get; init; }

    public bool Resync { get; init; }

    public bool CreatedNotify { get; init; }

    public bool RequireLeader { get; init; }

    public bool SavesCursor { get; init; }

    public bool ChoosesId { get; init; }

    /// <summary>Whether it reads without copying: borrowed responses, or the embedded store's single events.</summary>
    public bool Borrows { get; init; }
}
