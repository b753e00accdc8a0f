namespace Vigil.Seams;

/// <summary>The transport of one call, as far as a server needs it to limit its memory.</summary>
/// <remarks>Any thread may use <see cref="StalledFor"/> and <see cref="Abort"/>.</remarks>
internal interface ICallTransport
{
    /// <summary>Whether responses are serialized to an <see cref="IPacedWriter"/>.</summary>
    bool IsPaced { get; }

    /// <inheritdoc cref="TransferMeter.Lag"/>
    TimeSpan StalledFor { get; }

    /// <summary>The response stream; null if the responses are not sent as Protocol Buffers.</summary>
    IMessageOutput? Output { get; }

    /// <summary>Resets the call and drops its buffers. The client sees a broken connection.</summary>
    /// <remarks>A call whose request is still being received is rejected with a status instead.</remarks>
    void Abort();

    /// <summary>Disposes an object when the call has ended and its responses no longer take memory.</summary>
    void DisposeWhenSent(IDisposable resource);
}
