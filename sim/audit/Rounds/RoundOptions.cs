namespace Vigil.Sim.Audit;

/// <summary>How rounds are judged.</summary>
internal sealed record RoundOptions
{
    /// <summary>
    /// How long watches and members may take to catch up after everything was healed. It is generous, because real
    /// machines are sometimes slow.
    /// </summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>The features that the server lacks, and that no script may use.</summary>
    public Etcd.AdapterFeatures Excluded { get; init; }

    /// <summary>Known violations: the laws that are not checked.</summary>
    public IReadOnlyList<string> Except { get; init; } = [];

    /// <summary>
    /// Whether to check what Vigil guarantees beyond etcd: that responses on a stream match the order of the
    /// requests, that every request for progress is answered, and that calls only end with statuses that clients can
    /// interpret.
    /// </summary>
    public bool IsStrict { get; init; }

    /// <summary>
    /// The interval in milliseconds after which an idle watch receives a progress notification; 0 when unknown.
    /// </summary>
    public int ProgressMs { get; init; }
}
