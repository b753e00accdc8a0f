using System.Collections;
using System.Reflection;

namespace Vigil.Sim.RaceFinder;

/// <summary>The values that the static fields of one class have in each process.</summary>
/// <remarks>The fields themselves hold the values of one process at a time.</remarks>
internal sealed class StaticClass
{
    private const BindingFlags Declared =
        BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private readonly FieldInfo[] _fields;
    private readonly Action? _initialize;
    private readonly Dictionary<StaticOwner, Copy> _copies = [];

    /// <param name="type">The class. If its assembly was not rewritten, all processes share its fields.</param>
    public StaticClass(Type type)
    {
        Type = type;
        Module = type.Assembly.GetType(StaticsWriter.ModuleClass);
        var byThread = (Module is null ? [] : type.GetFields(Declared))
            .Where(static field => !field.IsLiteral && !field.Attributes.HasFlag(FieldAttributes.HasFieldRVA))
            .ToLookup(static field => field.IsDefined(typeof(ThreadStaticAttribute), inherit: false));
        _fields = [.. byThread[false]];
        ThreadFields = [.. byThread[true]];
        _initialize = type.GetMethod(StaticsWriter.Initializer, Declared)?.CreateDelegate<Action>();
    }

    /// <summary>The class.</summary>
    public Type Type { get; }

    /// <summary>The fields that <see cref="ThreadStaticFields"/> exchanges.</summary>
    public FieldInfo[] ThreadFields { get; }

    /// <summary>The class that stands for the module's initializer; null if the assembly was not rewritten.</summary>
    public Type? Module { get; }

    /// <summary>The process whose values the fields have; null before the first use.</summary>
    public StaticOwner? Owner { get; private set; }

    /// <summary>Whether that process has run the class constructor to its end.</summary>
    public bool IsReady { get; private set; }

    /// <summary>Whether code has taken the address of a field, which it can keep while other processes run.</summary>
    public bool IsAddressed { get; set; }

    /// <summary>Whether a process has used the class.</summary>
    public bool IsUsedBy(StaticOwner owner) => _copies.ContainsKey(owner);

    /// <summary>Puts the values of a process into the fields.</summary>
    /// <returns>False if the process must call <see cref="Initialize"/>.</returns>
    public bool Load(StaticOwner owner)
    {
        var isKnown = _copies.TryGetValue(owner, out var next);
        next ??= _copies[owner] = new Copy(new object?[_fields.Length]);
        if (Owner is not null && Owner != owner)
        {
            var previous = _copies.GetValueOrDefault(Owner);
            foreach (var (index, field) in _fields.Index())
            {
                previous?.Values[index] = field.GetValue(null);
                field.SetValue(null, next.Values[index]);
            }
        }

        (Owner, IsReady) = (owner, next.Initial is not null);
        return isKnown;
    }

    /// <summary>Runs the class constructor for the process whose values the fields have.</summary>
    /// <exception cref="TypeInitializationException">The constructor has thrown.</exception>
    public void Initialize(StaticOwner owner)
    {
        var copy = _copies[owner];
        try
        {
            _initialize?.Invoke();
        }
        catch (Exception failure) when (failure is not ExecutionOverException)
        {
            throw copy.Failure = new TypeInitializationException(Type.FullName, failure);
        }
        finally
        {
            if (copy.Failure is null)
            {
                ControlledThread.RunInside(
                    () => copy.Initial = Array.ConvertAll(_fields, static field => Summarize(field.GetValue(null))));
                IsReady = Owner == owner || IsReady;
            }
        }
    }

    /// <summary>The exception of a process's class constructor; null for none.</summary>
    public Exception? FailureOf(StaticOwner owner) => _copies.GetValueOrDefault(owner)?.Failure;

    /// <summary>Finds a process that has changed a field, and whose change the reader may expect to see.</summary>
    /// <remarks>A test may expect the changes of machines, and a machine those of the test.</remarks>
    public StaticOwner? FindWriter(string field, StaticOwner reader) =>
        Array.FindIndex(_fields, one => one.Name == field) is var index and >= 0
            ? _copies.FirstOrDefault(copy => copy.Key.IsTest != reader.IsTest && copy.Value.Initial is { } initial
                && !IsSame(initial[index], Summarize(copy.Value.Values[index]))).Key
            : null;

    /// <summary>Forgets the processes of machines. The test gets its own values back.</summary>
    public void ForgetMachines()
    {
        if (IsUsedBy(StaticOwner.Test))
        {
            Load(StaticOwner.Test);
        }

        _copies.Keys.Where(static owner => !owner.IsTest).ToList().ForEach(owner => _copies.Remove(owner));
    }

    /// <summary>A collection of .NET counts as changed when its size changes.</summary>
    private static object? Summarize(object? value) =>
        value is IEnumerable items and not ValueType
        && value.GetType().Namespace is "System.Collections.Generic" or "System.Collections.Concurrent"
        && value.GetType().GetProperty(nameof(ICollection.Count)) is { } count
            ? count.GetValue(items)
            : value;

    /// <summary>Calls no code of the test, apart from the equality of its structs.</summary>
    private static bool IsSame(object? one, object? other) =>
        one is ValueType or string ? one.Equals(other) : ReferenceEquals(one, other);

    /// <summary>The values of one process.</summary>
    /// <param name="values">The values while the fields have those of another process.</param>
    private sealed class Copy(object?[] values)
    {
        public object?[] Values => values;

        /// <summary>The values after the class constructor; null until it has ended.</summary>
        public object?[]? Initial { get; set; }

        public Exception? Failure { get; set; }
    }
}
