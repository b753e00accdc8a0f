namespace Vigil.Sim.Testing;

/// <summary>Specifies what happens when the process of a simulated machine exits or crashes by itself.</summary>
public enum RestartPolicy
{
    /// <summary>The machine stays down. An unhandled exception fails the test.</summary>
    Never = 0,

    /// <summary>The process restarts after an unhandled exception or a nonzero exit code.</summary>
    /// <remarks>
    /// If the machine's function returns a <c>Task&lt;int&gt;</c>, its result is the exit code. Otherwise, the exit
    /// code is <see cref="Environment.ExitCode"/>.
    /// </remarks>
    OnFailure = 1,

    /// <summary>The process restarts after any exit. A return from the machine's function counts as an exit.</summary>
    Always = 2,
}

/// <summary>Specifies what a power cut can do to the files that an unmodified program has not synced.</summary>
public enum DiskModel
{
    /// <summary>
    /// A journaling Linux file system: sector writes are atomic, an append can be truncated, directory changes keep
    /// their order, and all changes are durable after 35 seconds.
    /// </summary>
    Linux = 0,

    /// <summary>
    /// A worst-case disk: sectors can be torn and garbled, each directory change can be lost independently, and only an
    /// fsync makes data durable. <see cref="MachineProcess.Disk"/> always uses this model.
    /// </summary>
    Adversarial = 1,
}

/// <summary>Represents the configuration of a simulated machine.</summary>
public sealed record MachineOptions
{
    /// <summary>
    /// Gets what happens when the process exits or crashes by itself. The default is <see cref="RestartPolicy.Never"/>.
    /// </summary>
    /// <remarks>A failed assertion fails the test under every policy.</remarks>
    public RestartPolicy Restart { get; init; }

    /// <summary>Gets the time between the exit of the process and its restart. The default is 1 second.</summary>
    public TimeSpan RestartDelay { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Gets what a power cut can do to unsynced files. The default is <see cref="DiskModel.Linux"/>.</summary>
    public DiskModel Disk { get; init; }

    /// <summary>Gets a value indicating whether the test accepts that native writes survive each power cut.</summary>
    /// <remarks>
    /// A power cut can't affect what SQLite, another native library or a memory-mapped file writes. By default, a test
    /// fails if it cuts the power of a machine that has such a file.
    /// </remarks>
    public bool TrustsNativeWrites { get; init; }

    /// <summary>Gets a value indicating whether the machine uses the static fields of the test.</summary>
    /// <remarks>
    /// By default, each start of the program has its own static fields. Shared fields keep their values across restarts
    /// and executions. In fast mode, all machines share static fields.
    /// </remarks>
    public bool SharesStatics { get; init; }

    /// <summary>Gets the absolute paths at which the machine changes the real files, which others can read.</summary>
    /// <remarks>
    /// By default, each file that the machine changes is on its own disk. Disk faults don't affect shared paths.
    /// </remarks>
    public IReadOnlyList<string> SharedPaths { get; init; } = [];

    /// <summary>Gets the absolute paths that exist on the machine's disk, in place of any real files.</summary>
    /// <remarks>
    /// A mounted directory is initially empty. A mounted file starts as a copy of the real file, if one exists. A path
    /// that does not exist is treated as a file if it has an extension. To mount such a path as a directory, end it
    /// with a directory separator.
    /// </remarks>
    public IReadOnlyList<string> Mounts { get; init; } = [];
}
