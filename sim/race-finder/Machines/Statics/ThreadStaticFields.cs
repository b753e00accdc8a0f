using System.Reflection;

namespace Vigil.Sim.RaceFinder;

/// <summary>The values that the thread-static fields of one class have on one thread, in each process.</summary>
/// <remarks>
/// A real thread runs the steps of several processes. All its thread-static fields are reset after each execution.
/// </remarks>
internal sealed class ThreadStaticFields(FieldInfo[] fields, StaticOwner first)
{
    [ThreadStatic]
    private static Dictionary<nint, ThreadStaticFields>? s_classes;

    private readonly Dictionary<StaticOwner, object?[]> _saved = [];
    private StaticOwner _owner = first;

    /// <summary>Puts the values of a process into the fields that a class has on the current thread.</summary>
    public static void Load(StaticClass used, StaticOwner owner)
    {
        var key = used.Type.TypeHandle.Value;
        if (s_classes?.GetValueOrDefault(key)?._owner != owner)
        {
            Exchange(key, used.ThreadFields, owner);
        }
    }

    private static void Exchange(nint key, FieldInfo[] fields, StaticOwner owner) => ControlledThread.RunInside(() =>
    {
        s_classes ??= [];
        if (!s_classes.TryAdd(key, new ThreadStaticFields(fields, owner)))
        {
            s_classes[key].SwitchTo(owner);
        }
    });

    private void SwitchTo(StaticOwner next)
    {
        _saved[_owner] = Array.ConvertAll(fields, static field => field.GetValue(null));
        var values = _saved.GetValueOrDefault(next);
        foreach (var (index, field) in fields.Index())
        {
            field.SetValue(null, values?[index]);
        }

        _owner = next;
    }
}
