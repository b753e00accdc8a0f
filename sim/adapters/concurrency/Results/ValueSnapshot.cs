using System.Collections;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Encodings.Web;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Concurrency.Results;

/// <summary>The structure of a returned value at one moment. Later changes of the value don't affect it.</summary>
/// <param name="Structure">All data of the value, in a form that differs for unequal values.</param>
/// <param name="Objects">The objects in the value that have no equality but their identity, in order.</param>
internal sealed record ValueSnapshot(string Structure, IReadOnlyList<object> Objects)
{
    /// <summary>The maximum number of items that are read from a sequence, which can be infinite.</summary>
    public const int MaxItems = 10_000;

    /// <summary>The maximum number of objects and items that are read from one value.</summary>
    private const int MaxNodes = 10 * MaxItems;

    private const int MaxDepth = 32;

    /// <summary>The name of a type in the value that has no data to compare; null for none.</summary>
    public string? OpaqueType { get; private init; }

    /// <summary>Whether the value contains an object of the user's code with its own <c>ToString</c>.</summary>
    public bool HasCustomText { get; private init; }

    /// <summary>Whether the structure has private fields, of which computed properties may show only a part.</summary>
    public bool HasHiddenData { get; private init; }

    /// <summary>Takes a snapshot.</summary>
    /// <param name="value">The value.</param>
    /// <param name="items">The items of the value if it is a sequence, which can't be read twice; else null.</param>
    /// <param name="instance">The instance under test. A reference to it is not followed.</param>
    /// <param name="hasTypes">False to let equal numbers of different types match, for a model.</param>
    /// <param name="callsGetters">True to call computed properties, instead of reading the fields behind them.</param>
    public static ValueSnapshot Of(
        object? value, IReadOnlyList<object?>? items, object? instance, bool hasTypes, bool callsGetters)
    {
        var reader = new Reader(instance, hasTypes, callsGetters);
        return reader.Read(value, isExposed: true, items) with
        {
            OpaqueType = reader.OpaqueType,
            HasCustomText = reader.HasCustomText,
            HasHiddenData = reader.HasHiddenData,
        };
    }

    /// <summary>Whether the order of a sequence's items has no meaning.</summary>
    public static bool IsUnordered(object sequence) => sequence is IDictionary
        || FindInterface(sequence, "IReadOnlySet`1", "ISet`1", "IReadOnlyDictionary`2") is not null;

    /// <summary>Finds a generic interface of a value by its name.</summary>
    public static Type? FindInterface(object value, params string[] names) =>
        Array.Find(value.GetType().GetInterfaces(), type => names.Contains(type.Name));

    private static ValueSnapshot Leaf(string text) => new(text, []);

    private static string Quote(string text) => $"\"{JavaScriptEncoder.UnsafeRelaxedJsonEscaping.Encode(text)}\"";

    private static ValueSnapshot Join(string open, IEnumerable<ValueSnapshot> parts, string close)
    {
        var all = parts.ToList();
        var structure = string.Join(", ", all.Select(static part => part.Structure));
        return new ValueSnapshot(open + structure + close, [.. all.SelectMany(static part => part.Objects)]);
    }

    private sealed class Reader(object? instance, bool hasTypes, bool callsGetters)
    {
        private readonly List<object> _parents = [];
        private int _nodes;

        public string? OpaqueType { get; private set; }

        public bool HasCustomText { get; private set; }

        public bool HasHiddenData { get; private set; }

        /// <param name="value">The value.</param>
        /// <param name="isExposed">False behind a computed property, where none of the user's code may run.</param>
        /// <param name="items">The items of a sequence that was already read; null for none.</param>
        public ValueSnapshot Read(object? value, bool isExposed, IReadOnlyList<object?>? items = null)
        {
            _nodes++;
            HasHiddenData |= !isExposed;
            if (value is null)
            {
                return Leaf("null");
            }

            if (ReadScalar(value) is { } scalar)
            {
                return Leaf(scalar);
            }

            if (value == instance && items is null)
            {
                return Leaf("(the instance)");
            }

            if (_parents.FindIndex(parent => parent == value) is >= 0 and var level)
            {
                return Leaf($"(parent {level})");
            }

            if (_nodes > MaxNodes || _parents.Count == MaxDepth)
            {
                return Leaf("…");
            }

            _parents.Add(value);
            var snapshot = ReadParts(value, isExposed, items);
            _parents.RemoveAt(_parents.Count - 1);
            var type = value.GetType();

            // A model's collection only stands for its items, and it doesn't matter who shares an empty array.
            var isOnlyItems = value is Array { Length: 0 } || (!hasTypes && value is IEnumerable);
            var hasIdentity = isExposed && !type.IsValueType && !isOnlyItems
                && !DataFields.Overrides(type, nameof(Equals), typeof(object));
            return hasIdentity ? snapshot with { Objects = [value, .. snapshot.Objects] } : snapshot;
        }

        private static bool IsCollection(object value) =>
            value is ICollection || FindInterface(value, "IReadOnlyCollection`1", "ICollection`1") is not null;

        /// <summary>A private buffer can be much larger than the value that is a slice of it.</summary>
        private static int HashOf(byte[] bytes)
        {
            var hash = default(HashCode);
            hash.AddBytes(bytes);
            return hash.ToHashCode();
        }

        private string? ReadScalar(object value) => value switch
        {
            string text => Quote(text),
            bool flag => flag ? "true" : "false",
            int number => number.ToString(CultureInfo.InvariantCulture),
            DateTime or DateTimeOffset or TimeOnly => Typed(value, "O"),
            char letter => $"char({(int)letter})",
            Enum => Typed(value, format: null),
            IFormattable when CodeNames.IsOfFramework(value.GetType()) => Typed(value, format: null),
            _ => null,
        };

        private string Typed(object value, string? format)
        {
            var text = ((IFormattable)value).ToString(format, CultureInfo.InvariantCulture);
            return hasTypes ? $"{value.GetType().Name}({text})" : text;
        }

        private ValueSnapshot ReadParts(object value, bool isExposed, IReadOnlyList<object?>? items)
        {
            var type = value.GetType();
            var isOfFramework = CodeNames.IsOfFramework(type);
            try
            {
                return value switch
                {
                    ITuple tuple when isOfFramework =>
                        Join("(", Enumerable.Range(0, tuple.Length).Select(i => Read(tuple[i], isExposed)), ")"),
                    byte[] bytes when !isExposed => Leaf($"hash {HashOf(bytes)}"),
                    byte[] bytes when hasTypes => Leaf($"0x{Convert.ToHexString(bytes)}"),
                    _ when isOfFramework && type.Name is "Memory`1" or "ReadOnlyMemory`1" =>
                        Leaf(Read(type.GetMethod("ToArray")?.Invoke(value, null), isExposed).Structure),
                    _ when items is not null => ReadSequence(value, items, isExposed),
                    IEnumerable sequence when isExposed || (isOfFramework && IsCollection(value)) =>
                        ReadSequence(value, sequence.Cast<object?>().Take(MaxItems), isExposed),
                    _ => ReadObject(value, isExposed, isOfFramework),
                };
            }
            catch (Exception failure) when (failure is InvalidOperationException or NotSupportedException)
            {
                // For example, a default ImmutableArray or a disposed collection can't be enumerated.
                return Leaf($"{type.Name}(throws {failure.GetType().Name})");
            }
        }

        private ValueSnapshot ReadSequence(object sequence, IEnumerable<object?> items, bool isExposed)
        {
            var parts = items.Select(item => Read(item, isExposed));
            var ordered = IsUnordered(sequence)
                ? parts.OrderBy(static part => part.Structure, StringComparer.Ordinal)
                : parts;
            var contents = Join("[", ordered, "]");

            // A group has a key, and a page can have a total.
            var key = FindInterface(sequence, "IGrouping`2")?.GetProperty("Key");
            var type = sequence.GetType();
            var members = key is not null ? [Read(key.GetValue(sequence), isExposed)]
                : hasTypes && !CodeNames.IsOfFramework(type) && !DataFields.IsGenerated(type)
                    ? ReadFields(sequence, isExposed, static data => data.IsExposed)
                    : [];
            return members is [] ? contents : Join("{ ", [.. members, contents], " }");
        }

        private ValueSnapshot ReadObject(object value, bool isExposed, bool isOfFramework)
        {
            var type = value.GetType();
            var parts = ReadFields(value, isExposed, data => data.IsExposed || !callsGetters);
            parts.AddRange(callsGetters ? DataFields.ComputedProperties(type).Select(one => Call(one, value)) : []);
            var isAnonymous = DataFields.IsGenerated(type) || DataFields.IsPair(type);
            var hasText = DataFields.Overrides(type, nameof(ToString)) && !isAnonymous
                && !DataFields.IsGenerated(type.GetMethod(nameof(ToString), Type.EmptyTypes));
            if (value is Exception exception)
            {
                parts.Add(Leaf(Quote(exception.Message)));
            }
            else if (hasText && (isOfFramework ? parts is [] : isExposed))
            {
                HasCustomText |= !isOfFramework;
                parts.Add(Leaf(Quote(Convert.ToString(value, CultureInfo.InvariantCulture) ?? "")));
            }

            var name = type.Name.Split('`')[0];
            var isEmptyRecord = DataFields.Overrides(type, nameof(ToString));
            OpaqueType ??= parts is [] && isExposed && !isEmptyRecord ? name : null;
            return parts is [] ? Leaf(name) : Join(isAnonymous ? "{ " : $"{name} {{ ", parts, " }");
        }

        /// <summary>A getter can create its result, so the identity of that result means nothing.</summary>
        private ValueSnapshot Call(PropertyInfo property, object owner)
        {
            try
            {
                return Leaf($"{property.Name} = {Read(property.GetValue(owner), isExposed: true).Structure}");
            }
            catch (TargetInvocationException failure)
            {
                return Leaf($"{property.Name} throws {failure.InnerException?.GetType().Name}");
            }
        }

        private List<ValueSnapshot> ReadFields(object value, bool isExposed, Func<DataField, bool> isIncluded) =>
        [
            .. from data in DataFields.Of(value.GetType())
               where isIncluded(data)
               let part = Read(data.Field.GetValue(value), isExposed && data.IsExposed)
               select part with { Structure = $"{data.Name} = {part.Structure}" },
        ];
    }
}
