namespace Vigil.Sim.Engine;

/// <summary>The locks on the directories of a disk. A lock ends with its process.</summary>
internal sealed class DirectoryLocks
{
    private readonly List<Held> _held = [];

    /// <summary>Takes a lock. Returns null if a conflicting lock is held.</summary>
    /// <param name="directory">The path of the directory; empty for the disk's root.</param>
    /// <param name="process">The process that takes the lock.</param>
    /// <param name="isShared">Whether other shared locks can be held at the same time.</param>
    public IDisposable? TryTake(string directory, SimProcess process, bool isShared)
    {
        _held.RemoveAll(static held => !held.Process.IsAlive);
        if (_held.Exists(held => held.Directory == directory && !(held.IsShared && isShared)))
        {
            return null;
        }

        _held.Add(new Held(this, directory, process, isShared));
        return _held[^1];
    }

    /// <summary>Ends all locks.</summary>
    public void Clear() => _held.Clear();

    private sealed class Held(DirectoryLocks locks, string directory, SimProcess process, bool isShared) : IDisposable
    {
        public string Directory => directory;

        public SimProcess Process => process;

        public bool IsShared => isShared;

        public void Dispose() => locks._held.Remove(this);
    }
}
