using Vigil.Replica;

namespace Vigil.Tests.Impl.Embedded;

/// <summary>The heap of an application, in which the test runs the collections. A store must force none.</summary>
internal sealed class ModeledHost : IHeap
{
    public long UsedBytes { get; set; }

    public (long Number, long LiveBytes) LastCollection { get; private set; }

    public void Collect(long liveBytes) =>
        (UsedBytes, LastCollection) = (liveBytes, (LastCollection.Number + 1, liveBytes));

    public long MeasureLiveBytes() => throw new NotSupportedException("A store may not collect in this heap.");

    public void KeepRoom(long bytes) => MeasureLiveBytes();
}
