namespace Vigil.Seams;

/// <summary>The seams of a whole process, for an API whose callers can't pass them.</summary>
internal interface IProcessSeams : ISpawner, IEntropy
{
    /// <summary>The seams that the caller's synchronization context supplies; null for the real ones.</summary>
    static IProcessSeams? Current => (SynchronizationContext.Current as IControlledContext)?.Seams;

    /// <summary>The clock of the process.</summary>
    TimeProvider Time { get; }

    /// <summary>Returns the directory at a path. A new directory is empty.</summary>
    IDirectory OpenDirectory(string path);

    /// <summary>Lets other tasks run, as threads would, and then continues to use the memory of this process.</summary>
    ValueTask YieldAsync();
}
