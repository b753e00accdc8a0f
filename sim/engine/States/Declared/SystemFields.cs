using System.Collections;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Vigil.Sim.Engine;

/// <summary>Reads the fields of a user's system by their paths, such as <c>Money[0]</c>. Thread-safe.</summary>
/// <param name="rules">Says which fields are ignored.</param>
internal sealed class SystemFields(HashRules rules) : IConstant
{
    private const int MaxChanges = 12;

    private static readonly FieldInfo? FirstWaiter = typeof(SemaphoreSlim).GetField("m_asyncHead", HashRules.Declared);

    private readonly Memo<Type, FieldInfo[]> _fields = new(type => [.. FieldsOf(type, rules)]);
    private string[]? _locks;

    /// <summary>Remembers the locks of a new system: its semaphores that are available. Others are signals.</summary>
    public void NoteLocks(object system) => _locks ??=
        [.. List(system).Where(static one => one.Value is SemaphoreSlim { CurrentCount: > 0 }).Select(one => one.Path)];

    /// <summary>Returns the path of a lock that a task waits for; null if there is none.</summary>
    public string? FindAwaitedLock(object system) => _locks is not [_, ..] locks ? null : List(system)
        .FindAll(one => one.Value is SemaphoreSlim && locks.Contains(one.Path))
        .Find(static one => FirstWaiter?.GetValue(one.Value) is not null)
        .Path;

    /// <summary>Returns the text of each value that a trace can show.</summary>
    /// <param name="system">The object to read.</param>
    /// <param name="name">The start of each path.</param>
    public Dictionary<string, string> Read(object? system, string name = "") => List(system, name)
        .Select(static one => (one.Path, Text: TextOf(one.Value)))
        .Where(static one => one.Text.Length > 0)
        .DistinctBy(static one => one.Path)
        .ToDictionary();

    /// <summary>Lists the values that differ between two reads; empty if there are none.</summary>
    public static string DescribeChanges(Dictionary<string, string> before, Dictionary<string, string> after)
    {
        List<string> changes =
        [
            .. after.Except(before).Select(static changed => $"{changed.Key} = {changed.Value}"),
            .. before.Keys.Except(after.Keys).Select(static path => $"{path} is gone"),
        ];
        return string.Join(", ", changes.Take(MaxChanges))
            + (changes.Count > MaxChanges ? $", and {changes.Count - MaxChanges} more" : "");
    }

    private static IEnumerable<FieldInfo> FieldsOf(Type? type, HashRules rules) =>
        type is null || CodeNames.IsOfFramework(type) || CodeNames.IsSimulator(type.Assembly.GetName().Name)
            || rules.IsConstant(type)
            ? []
            : FieldsOf(type.BaseType, rules).Concat(rules.HashedFieldsOf(type));

    private static bool IsSimple(object? value) =>
        value is null or string or bool or char or IFormattable or ITuple;

    /// <summary>Returns the text of a value without fields of the user; empty if it has nothing to show.</summary>
    private static string TextOf(object? value) => value switch
    {
        null => "null",
        string text => $"\"{text}\"",
        bool flag => flag ? "true" : "false",
        SemaphoreSlim semaphore => $"{semaphore.CurrentCount} available",
        CancellationTokenSource source => source.IsCancellationRequested ? "canceled" : "not canceled",
        Task task => task.IsCompleted ? "completed" : "pending",
        IEnumerable items when IsCollection(value) => $"[{string.Join(", ", items.Cast<object?>().Select(TextOf))}]",
        _ => IsSimple(value) ? string.Create(CultureInfo.InvariantCulture, $"{value}") : "",
    };

    /// <summary>Other sequences might run code of the system when they are enumerated.</summary>
    private static bool IsCollection(object value) => value is Array
        || (value is IEnumerable && value.GetType().Namespace is "System.Collections.Generic");

    private List<(string Path, object? Value)> List(object? system, string name = "")
    {
        var values = new List<(string, object?)>();
        var visited = new HashSet<object>(ReferenceEqualityComparer.Instance);
        Add(name, system);
        return values;

        void Add(string path, object? value)
        {
            if (value is not null && !IsSimple(value) && !visited.Add(value))
            {
                return;
            }

            var parts = value is null || IsSimple(value) ? [] : PartsOf(path, value);
            parts.ForEach(part => Add(part.Path, part.Value));
            if (parts.Count == 0)
            {
                values.Add((path, value));
            }
        }
    }

    private List<(string Path, object? Value)> PartsOf(string path, object value) => value switch
    {
        IDictionary map when IsCollection(value) =>
            [.. map.Keys.Cast<object>().Select(key => ($"{path}[{key}]", map[key]))],
        IEnumerable items when IsCollection(value) => items.Cast<object?>().All(IsSimple)
            ? []
            : [.. items.Cast<object?>().Select((item, index) => ($"{path}[{index}]", item))],
        _ =>
        [
            .. _fields[value.GetType()]
                .Select(field => ($"{path}.{HashRules.NameOf(field)}".TrimStart('.'), field.GetValue(value))),
        ],
    };
}
