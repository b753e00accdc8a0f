using Vigil.Seams;

namespace Vigil.Storage;

/// <summary>Refuses all writes after a disk failure, and checks that changes of the log don't overlap.</summary>
internal sealed class WriteGuard(IDisk disk)
{
    /// <summary>The disk failure; null while the disk works.</summary>
    private volatile IOException? _failure;

    /// <summary>True between <see cref="Begin"/> and <see cref="End"/>.</summary>
    public bool IsBusy { get; private set; }

    /// <summary>Begins a change of the log.</summary>
    public void Begin()
    {
        ThrowIfFailed();
        Invariant.Holds(!IsBusy, "Another change of the WAL is in progress.");
        IsBusy = true;
    }

    public void End() => IsBusy = false;

    public void ThrowIfFailed()
    {
        if (_failure is { } failure)
        {
            throw new IOException(
                $"{disk.Name} accepts no more writes because a write failed. Nothing that was acknowledged is lost;"
                + $" start again to recover it. {failure.Message}",
                failure);
        }
    }

    /// <summary>Records a failure, and returns the exception to throw for it.</summary>
    public IOException Fail(string what, IOException cause)
    {
        _failure ??= cause;

        return new IOException(
            $"{disk.Name}: {what} failed: {cause.Message}. Nothing that was acknowledged is lost. Check the disk,"
            + " which may be full or broken, and start again.",
            cause);
    }
}
