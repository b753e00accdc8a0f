using System.ComponentModel;
using System.Runtime.CompilerServices;
using Vigil.Sim.RaceFinder;

namespace Vigil.Sim.Control.Races;

/// <summary>
/// Provides the hooks that instrumented code calls, for example before a shared-memory access. This class supports the
/// race finder and is not intended to be used from your code.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class SharedAccess
{
    /// <summary>Called before code accesses a field or the contents of a collection.</summary>
    /// <param name="owner">
    /// The object that has the field, or the collection. For a static field, the declaring class if it is generic;
    /// otherwise, <see langword="null"/>.
    /// </param>
    /// <param name="use">The number that identifies this access in the code.</param>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static void Before(object? owner, int use) =>
        (Controller.Current as Hooks)?.Using(owner, SharedUses.Find(use));

    /// <summary>Called before code uses the static fields of a class, in a test with simulated machines.</summary>
    /// <param name="type">The class.</param>
    /// <param name="read">
    /// The name of the field that code of the test assembly reads; otherwise, <see langword="null"/>.
    /// </param>
    /// <param name="takesAddress">Whether the code takes the address of a field.</param>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static void UsingStatics(RuntimeTypeHandle type, string? read, bool takesAddress) =>
        StaticFields.Use(type, read, takesAddress);

    /// <summary>Called with the task of a database command that has just been started.</summary>
    /// <param name="task">The task.</param>
    /// <returns>A task of the same type and with the same result, which may complete later.</returns>
    public static object? Answered(object? task) =>
        task is Task running && Controller.Current is Hooks hooks ? hooks.Answered(running) : task;

    /// <summary>Called when the code of a test has created an object that it keeps.</summary>
    /// <param name="made">The object.</param>
    public static void Created(object? made) => (Controller.Current as Hooks)?.Created(made);

    /// <summary>Called when ASP.NET Core begins to serve a request.</summary>
    /// <param name="context">The context of the request.</param>
    public static void Serving(object context) => (Controller.Current as Hooks)?.Serving(context);

    /// <summary>Called by the constructors of a class that has a finalizer.</summary>
    /// <param name="created">The new object.</param>
    public static void Finalizable(object created) =>
        (Controller.Current as Hooks)?.OnMachine(process => process.Resources.Add(created));

    /// <summary>Called when a generic host stops because a background service has thrown.</summary>
    /// <param name="failure">The exception.</param>
    public static void HostStops(Exception failure) =>
        (Controller.Current as Hooks)?.OnMachine(_ => ControlledThreads.Machines?.HostStops(failure));

    /// <summary>Called when SQLite decides whether to pool a connection.</summary>
    /// <param name="isRequested">Whether the connection string asks for pooling.</param>
    /// <returns>
    /// <see langword="false"/> in a test with simulated machines, whose processes must not share connections;
    /// otherwise, <paramref name="isRequested"/>.
    /// </returns>
    public static bool Pools(bool isRequested) => isRequested && !ControlledThreads.Plan.HasMachines;

    /// <summary>Called before SQLite opens a database.</summary>
    /// <param name="name">The file name or URI.</param>
    /// <param name="flags">The flags of <c>sqlite3_open_v2</c>.</param>
    /// <returns>The name to open, which differs for a file that is redirected to the machine's disk.</returns>
    public static string OpensDatabase(string name, int flags)
    {
        var located = name;
        (Controller.Current as Hooks)?.OnMachine(process => located = SqliteFiles.Locate(process.Disk, name, flags));
        return located;
    }

    /// <summary>Called instead of the C library's <c>fsync</c> and <c>fdatasync</c>.</summary>
    /// <param name="file">The descriptor, as a number or a handle.</param>
    /// <returns>0, or -1 for an error.</returns>
    public static int Sync(object file) => NativeSyncs.Sync(file);

    /// <summary>Called instead of the C library's <c>statvfs</c>.</summary>
    /// <param name="path">A path in the file system.</param>
    /// <param name="status">Receives the structure, as 64-bit words.</param>
    /// <returns>0, or -1 for an error.</returns>
    public static int MeasureSpace(string path, long[] status) => NativeSyncs.MeasureSpace(path, status);

    /// <summary>Called before an operation that does not report which objects it accesses.</summary>
    /// <param name="what">A code for the objects that the operation can access.</param>
    public static void Leaving(int what) => (Controller.Current as Hooks)?.Leaving((Outside)what);

    /// <summary>
    /// Called after an operation that <see cref="Leaving"/> announced, unless the operation threw an exception.
    /// </summary>
    /// <param name="what">The code that was passed to <see cref="Leaving"/>.</param>
    public static void Returned(int what) => (Controller.Current as Hooks)?.Returned((Outside)what);

    /// <summary>Called when code has created an object.</summary>
    /// <param name="made">The object.</param>
    public static void Made(object made) => (Controller.Current as Hooks)?.Made(made);
}
