using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Vigil.Sim.RaceFinder;

/// <summary>The files, database connections and finalizers that end with a simulated process.</summary>
/// <remarks>
/// Other handles stay open, because static fields that all machines share can refer to them. The references are weak,
/// so that the program's own garbage is still finalized.
/// </remarks>
internal sealed class ProcessResources
{
    /// <summary>The handle of a SQLite connection. The types of its other handles begin with the same name.</summary>
    private const string SqliteConnection = "SQLitePCL.sqlite3";

    private readonly List<WeakReference> _owned = [];

    /// <summary>Adds a handle that the process has created, if the end of the process must close it.</summary>
    public void AddHandle(SafeHandle handle)
    {
        if (handle is SafeFileHandle || IsOfSqlite(handle))
        {
            Add(handle);
        }
    }

    /// <summary>Adds an object with a finalizer.</summary>
    public void Add(object created)
    {
        if (_owned.Count == _owned.Capacity)
        {
            _owned.RemoveAll(static owned => owned.Target is null or SafeHandle { IsClosed: true });
            _owned.EnsureCapacity(2 * _owned.Count);
        }

        _owned.Add(new WeakReference(created, trackResurrection: true));
    }

    /// <summary>Ends the resources as the kernel would: no buffer is flushed, and no finalizer runs.</summary>
    /// <param name="disk">The machine's disk. Files elsewhere stay open.</param>
    [SuppressMessage("Usage", "CA1816", Justification = "The finalizers are those of the simulated program.")]
    public void Release(MachineDisk disk)
    {
        // SQLite closes a connection, and so releases its locks, only after its statements.
        foreach (var resource in _owned.Select(static owned => owned.Target).OfType<object>().Reverse())
        {
            switch (resource)
            {
                case SafeFileHandle file:
                    Close(file, disk);
                    break;
                case SafeHandle database when IsOfSqlite(database):
                    RemoveRollbackHook(database);
                    database.Dispose();
                    break;
                default:
                    GC.SuppressFinalize(resource);
                    break;
            }
        }

        _owned.Clear();
    }

    private static bool IsOfSqlite(SafeHandle handle) =>
        handle.GetType().FullName?.StartsWith(SqliteConnection, StringComparison.Ordinal) == true;

    /// <summary>Keeps the rollback of an open transaction from calling the code of the dead process.</summary>
    private static void RemoveRollbackHook(SafeHandle handle)
    {
        var type = handle.GetType();
        if (type.FullName == SqliteConnection && handle is { IsClosed: false, IsInvalid: false })
        {
            var setHook = type.Assembly.GetType("SQLitePCL.raw")?.GetMethod("sqlite3_rollback_hook")
                ?? throw new MissingMethodException("SQLitePCL.raw", "sqlite3_rollback_hook");
            setHook.Invoke(null, [handle, null, null]);
        }
    }

    /// <remarks>Disposing the handle would wait for the threads that use it, and could delete its file.</remarks>
    private static void Close(SafeFileHandle file, MachineDisk disk)
    {
        var descriptor = file.DangerousGetHandle();
        if (file is { IsClosed: false, IsInvalid: false } && OwnsHandle(file)
            && disk.NameOf(SystemFiles.LastPathOf(descriptor)) is not null)
        {
            file.SetHandleAsInvalid();
            SystemFiles.Close(descriptor);
        }
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_ownsHandle")]
    private static extern ref bool OwnsHandle(SafeHandle handle);
}
