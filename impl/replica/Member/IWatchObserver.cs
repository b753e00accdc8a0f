namespace Vigil.Replica;

/// <summary>Measures what watch streams send. Thread-safe; it neither blocks nor throws.</summary>
internal interface IWatchObserver
{
    /// <summary>The timestamp to pass to the other methods.</summary>
    long Begin();

    /// <summary>The responses of a stream that were ready have been sent, with so many events.</summary>
    void Sent(long begin, int events);

    /// <summary>The idle watchers of a stream were given progress notifications.</summary>
    void Notified(long begin);
}
