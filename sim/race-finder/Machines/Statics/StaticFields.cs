using System.Collections.Concurrent;
using System.Runtime.CompilerServices;

namespace Vigil.Sim.RaceFinder;

/// <summary>Gives each simulated process its own static fields.</summary>
/// <remarks>
/// When a process uses a class that another process has used last, the values of the class's fields are exchanged. The
/// first use in a process runs the class constructor. Code is compiled only once, unlike with a new load context.
/// </remarks>
internal static class StaticFields
{
    private static readonly ConcurrentDictionary<nint, StaticClass> Classes = new();
    private static readonly List<StaticClass> Addressed = [];

    /// <summary>The process whose code runs.</summary>
    public static StaticOwner Current { get; private set; } = StaticOwner.Test;

    /// <summary>Called before the code of a process runs.</summary>
    public static void Enter(StaticOwner owner)
    {
        Current = owner;

        // A thread may continue with an address that it took before it was paused.
        foreach (var one in Addressed)
        {
            if (one.Owner != owner && one.IsUsedBy(owner))
            {
                one.Load(owner);
            }
        }
    }

    /// <summary>Called before code uses the static fields of a class.</summary>
    /// <param name="type">The class.</param>
    /// <param name="read">The name of the field that code of the test assembly reads; otherwise null.</param>
    /// <param name="takesAddress">Whether the code takes the address of a field.</param>
    public static void Use(RuntimeTypeHandle type, string? read, bool takesAddress)
    {
        if (!Classes.TryGetValue(type.Value, out var used) || used.Owner != Current || !used.IsReady)
        {
            used = Prepare(type);
        }

        if (ControlledThread.Current is null)
        {
            return;
        }

        if (used.ThreadFields.Length > 0)
        {
            ThreadStaticFields.Load(used, Current);
        }

        if (takesAddress && !used.IsAddressed)
        {
            used.IsAddressed = true;
            Addressed.Add(used);
        }

        if (read is not null && ControlledThreads.TestMethod?.DeclaringType is { } test
            && Outermost(used.Type) == Outermost(test))
        {
            CheckRead(used, read);
        }
    }

    /// <summary>Called after an execution.</summary>
    public static void ForgetMachines()
    {
        foreach (var (handle, one) in Classes)
        {
            one.ForgetMachines();
            if (one.Type.IsCollectible)
            {
                Classes.TryRemove(handle, out _);
                Addressed.Remove(one);
            }
        }
    }

    private static Type Outermost(Type type) => type.DeclaringType is { } outer ? Outermost(outer) : type;

    private static StaticClass Prepare(RuntimeTypeHandle type)
    {
        var me = ControlledThread.Current;
        if (Classes.TryGetValue(type.Value, out var used) && me is null)
        {
            // A finalizer must not take the fields away from the running process.
            return used;
        }

        if (used is null)
        {
            // Reflection would run the class's real constructor later, which calls this method again.
            RuntimeHelpers.RunClassConstructor(type);
            ControlledThread.RunInside(() => used = Classes.GetOrAdd(
                type.Value, _ => new StaticClass(Type.GetTypeFromHandle(type) ?? typeof(object))));
        }

        return Initialize(used ?? Classes[type.Value], me);
    }

    private static StaticClass Initialize(StaticClass used, ControlledThread? me)
    {
        var (owner, key) = (me is null ? StaticOwner.Test : Current, used.Type.TypeHandle.Value);
        if (used.Module is { } module && module != used.Type && !used.IsUsedBy(owner))
        {
            Use(module.TypeHandle, read: null, takesAddress: false);
        }

        // As in .NET, other threads wait for a class constructor, and its own thread is not preempted.
        var initializers = me is null ? null : ControlledThreads.Machines?.Initializers;
        var isKnown = true;
        ControlledThread.RunInside(() =>
        {
            _ = me is null ? null : initializers?.Enter(me, key);
            isKnown = used.Load(owner);
        });
        try
        {
            if (!isKnown)
            {
                used.Initialize(owner);
            }
        }
        finally
        {
            ControlledThread.RunInside(() => _ = me is null ? null : initializers?.Leave(me, key));
        }

        return used.FailureOf(owner) is { } failure ? throw failure : used;
    }

    /// <summary>A test that shares a static field with its machines would silently check its own copy.</summary>
    private static void CheckRead(StaticClass used, string field) => ControlledThread.RunInside(() =>
    {
        if (used.IsReady && used.FindWriter(field, Current) is { } writer)
        {
            ControlledThreads.Machines?.World.Fail(
                "Static fields are not shared",
                $"{Current.Name} reads {used.Type.Name}.{field.TrimStart('<').Split('>')[0]}. {writer.Name} has "
                + "changed only its own copy of that field. Pass the state in a variable, or set "
                + "MachineOptions.SharesStatics.");
        }
    });
}
