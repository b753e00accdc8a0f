using Vigil.Seams;

namespace Vigil.Sim.Engine;

/// <summary>The settings of a connection that transfers its messages in segments, under HTTP/2 flow control.</summary>
/// <remarks>
/// Such a connection takes many more steps than a connection that transfers whole messages. All its calls share the
/// bandwidth of their link.
/// </remarks>
internal sealed record FlowControl
{
    /// <summary>The window of each request stream. The default is Kestrel's.</summary>
    public int RequestWindowBytes { get; init; } = 768 << 10;

    /// <summary>The window that all request streams share. The default is Kestrel's.</summary>
    public int ConnectionWindowBytes { get; init; } = 1 << 20;

    /// <summary>The window of each response stream, including the socket buffers.</summary>
    public int ResponseWindowBytes { get; init; } = 65_535;

    /// <summary>The maximum size of a segment.</summary>
    public int SegmentBytes { get; init; } = 16 << 10;

    /// <summary>The rate that a <see cref="TransferMeter"/> expects.</summary>
    public int MinBytesPerSecond { get; init; } = TransferMeter.MinBytesPerSecond;
}
