namespace Vigil.Client;

/// <summary>Is notified when a watch stops and starts receiving changes. Must be thread-safe.</summary>
internal interface IWatchHealth
{
    /// <summary>The watch is not receiving changes, and is retrying. Called for each failed attempt.</summary>
    /// <param name="cause">The failure; null if there is none, as when the server closed the stream.</param>
    void Interrupted(Exception? cause);

    /// <summary>The watch has reached its store, for the first time or again.</summary>
    void Connected();
}
