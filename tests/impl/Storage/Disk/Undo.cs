namespace Vigil.Tests.Impl.Storage.Disk;

/// <summary>Ends what a test has caused, when it is disposed.</summary>
internal sealed class Undo(Action action) : IDisposable
{
    public void Dispose() => action();
}
