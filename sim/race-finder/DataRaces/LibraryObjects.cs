using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>Resolves the accesses of <see cref="LibraryCalls"/> by the run-time type of their object.</summary>
/// <remarks>Called only by the thread that has the turn.</remarks>
internal static class LibraryObjects
{
    /// <summary>The maximum number of views and LINQ operators between an object and its collection.</summary>
    private const int MaxViews = 16;

    private static readonly ConditionalWeakTable<Type, KnownType> Types = [];

    /// <summary>Returns the object that a call accesses and the kind of access; null if it needs no tracking.</summary>
    /// <param name="use">An unresolved access.</param>
    /// <param name="target">The receiver or argument of the call.</param>
    public static (object Owner, SharedUse Use)? Resolve(SharedUse use, object? target)
    {
        for (var depth = 0; target is not null && depth < MaxViews; depth++)
        {
            var type = Types.GetOrAdd(target.GetType(), static type => new KnownType(type));
            if (type.Sources.Length == 0)
            {
                return type.Resolve(use) is { } resolved ? (target, resolved) : null;
            }

            target = SourceOf(target, type.Sources);
        }

        return null;
    }

    /// <summary>Whether the type with a full name is a concurrent collection.</summary>
    public static bool IsConcurrent(string type) =>
        type.StartsWith("System.Collections.Concurrent.", StringComparison.Ordinal);

    private static object? SourceOf(object view, FieldInfo[] sources) =>
        sources.Select(source => source.GetValue(view)).FirstOrDefault(static source => source is not null);

    private sealed class KnownType
    {
        private readonly Dictionary<SharedUse, SharedUse> _resolved = [];

        /// <summary>Null for a type whose calls are not tracked.</summary>
        private readonly string? _name;

        public KnownType(Type type)
        {
            // A subclass of a generic collection cannot override its members.
            type = Hierarchy(type).FirstOrDefault(static its => LibraryTypes.IsGenericCollection(NameOf(its))) ?? type;
            if (type.IsArray || !CodeNames.IsOfFramework(type))
            {
                return;
            }

            Sources = IsView(type) ? [.. Hierarchy(type).SelectMany(SequenceFields)] : [];
            var isHash = Hierarchy(type).Any(static its => its.Name == nameof(HashAlgorithm));
            var name = isHash ? "System.Security.Cryptography.HashAlgorithm" : NameOf(type);
            _name = LibraryTypes.IsIgnored(name) ? null : name;
        }

        /// <summary>For a view such as <c>Values</c> or a LINQ query, the fields that may hold its source.</summary>
        public FieldInfo[] Sources { get; } = [];

        public SharedUse? Resolve(SharedUse use)
        {
            if (_name is null)
            {
                return null;
            }

            if (!_resolved.TryGetValue(use, out var resolved))
            {
                var (name, kind) = Describe(_name, use.Member);
                _resolved[use] = resolved = new SharedUse(_name, name, kind, use.Where)
                {
                    Member = use.Member,
                    Owner = use.Owner,
                    Number = SharedUses.NumberOf(IsConcurrent(_name) ? ThreadSafeCalls.What : _name),
                };
            }

            return resolved;
        }

        private static (string Name, UseKind Kind) Describe(string type, string member)
        {
            var instance = LibraryTypes.InstanceName(type);
            if (member == LibraryCalls.MoveNext)
            {
                // The collection of an enumerator is a guess, so only a failure of the enumerator proves a race.
                return ($"the next item of {instance}", UseKind.MemoryRead);
            }

            if (LibraryTypes.IsUnsafe(type))
            {
                return (instance, LibraryTypes.KindOf(type, member));
            }

            if (IsConcurrent(type))
            {
                return (instance, UseKind.Call);
            }

            var kind = LibraryTypes.Reads(member) ? UseKind.MemoryRead : UseKind.Call;
            return (LibraryCalls.CallName(type, member), kind);
        }

        private static bool IsView(Type type) => type.Namespace switch
        {
            "System.Linq" => type.Name.Contains("Iterator", StringComparison.Ordinal),
            "System.Collections.Generic" =>
                type.Name is "KeyCollection" or "ValueCollection" or "KeyList" or "ValueList",
            "System.Collections.ObjectModel" => (type.DeclaringType ?? type).Name.StartsWith(
                "ReadOnly", StringComparison.Ordinal),
            _ => false,
        };

        /// <summary>The fields whose declared type is a sequence, which excludes the current item.</summary>
        private static IEnumerable<FieldInfo> SequenceFields(Type type) => type
            .GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly)
            .Where(static field => field.FieldType.IsAssignableTo(typeof(IEnumerable)))
            .Where(field => !type.GenericTypeArguments.Contains(field.FieldType))
            .OrderBy(static field => field.MetadataToken);

        private static IEnumerable<Type> Hierarchy(Type type)
        {
            for (var current = type; current is not null; current = current.BaseType)
            {
                yield return current;
            }
        }

        private static string NameOf(Type type) => $"{type.Namespace}.{type.Name}";
    }
}
