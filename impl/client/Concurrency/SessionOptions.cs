namespace Vigil.Client.Concurrency;

/// <summary>Specifies the options of a <see cref="Session"/>.</summary>
public sealed record SessionOptions
{
    /// <summary>Gets how long the session's lease lasts without a renewal. The default is 60 seconds.</summary>
    /// <remarks>
    /// The value must be positive, and is rounded up to whole seconds. The server can grant a longer time. This option
    /// corresponds to etcd's <c>WithTTL</c>.
    /// </remarks>
    public TimeSpan TimeToLive { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>
    /// Gets the prefix of the keys in which the session records its commits. The default is <c>vigil.sessions/</c>.
    /// </summary>
    /// <remarks>
    /// These keys are deleted when the session ends. If authentication is enabled, the client's user needs permission
    /// to read and write keys with this prefix.
    /// </remarks>
    public string JournalPrefix { get; init; } = "vigil.sessions/";
}
