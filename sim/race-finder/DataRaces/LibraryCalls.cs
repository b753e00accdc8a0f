using dnlib.DotNet;
using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>Recognizes the state that a call reaches through code that is not instrumented.</summary>
/// <remarks>
/// Most of these accesses depend on the run-time type of an object. <see cref="LibraryObjects"/> resolves them.
/// </remarks>
internal static class LibraryCalls
{
    /// <summary>The <see cref="SharedUse.What"/> of an access that depends on the run-time type.</summary>
    public const string Unresolved = "object";

    /// <summary>The <see cref="SharedUse.What"/> of a call whose state is unknown.</summary>
    public const string Opaque = "opaque";

    /// <summary>The <see cref="SharedUse.Member"/> of an enumerator's step.</summary>
    public const string MoveNext = "MoveNext";

    /// <summary>The <see cref="SharedUse.Member"/> that starts an enumeration.</summary>
    public const string GetEnumerator = "GetEnumerator";

    /// <summary>The <see cref="SharedUse.Member"/> of a call that reads all items of an argument.</summary>
    public const string ReadsAll = "CopyTo";

    private static readonly string[] CollectionInterfaces =
    [
        "ICollection", "IDictionary", "IEnumerable", "IList", "IReadOnlyCollection", "IReadOnlyDictionary",
        "IReadOnlyList", "IReadOnlySet", "ISet",
    ];

    /// <summary>A method that returns such a type reads its argument later.</summary>
    private static readonly string[] LazyResults =
    [
        "IAsyncEnumerable", "IEnumerable", "IOrderedEnumerable", "IQueryable", "OrderablePartitioner", "ParallelQuery",
        "ReadOnlyCollection", "ReadOnlyDictionary", "ReadOnlySet",
    ];

    /// <summary>How a call accesses its receiver; null if it does not.</summary>
    public static SharedUse? OfReceiver(IMethod called, string where)
    {
        if (!called.MethodSig.HasThis || called.Name == ".ctor" || TypeOf(called) is not { } type)
        {
            return null;
        }

        var (name, member) = (type.FullName, called.Name.String);
        if (LibraryTypes.IsGenericCollection(name))
        {
            return new SharedUse(name, LibraryTypes.InstanceName(name), LibraryTypes.KindOf(name, member), where)
            {
                Member = member,
            };
        }

        var mayBeMutable = type.IsInterface
            ? CollectionInterfaces.Contains(LibraryTypes.ShortName(name))
            : !type.IsValueType && !type.IsDelegate && !LibraryTypes.IsIgnored(name);
        return mayBeMutable ? UnresolvedUse(member, where) : null;
    }

    /// <summary>The access of an enumerator's step; null for any other call.</summary>
    public static SharedUse? OfEnumerator(IMethod called, string where) =>
        called.Name == MoveNext && TypeOf(called)?.FullName is { } type
        && type.StartsWith("System.Collections.", StringComparison.Ordinal) && !LibraryTypes.IsIgnored(type)
            ? UnresolvedUse(MoveNext, where)
            : null;

    /// <summary>How a call accesses a collection that is passed to it; null if it does not.</summary>
    /// <param name="called">The method.</param>
    /// <param name="index">The index of the parameter.</param>
    /// <param name="where">The location of the call.</param>
    public static SharedUse? OfArgument(IMethod called, int index, string where)
    {
        var parameter = called.MethodSig.Params[index];
        if (IsAnyObject(parameter, called) && ReadsContents(called))
        {
            return UnresolvedUse(ReadsAll, where);
        }

        if (parameter is not (ClassSig or GenericInstSig { GenericType: ClassSig })
            || !parameter.Namespace.StartsWith("System.Collections", StringComparison.Ordinal)
            || LazyResults.Contains(NameOf(called.MethodSig.RetType)) || called.Name.StartsWith("set_"))
        {
            return null;
        }

        var (type, member) = (TypeOf(called), called.Name.String);
        if (index == 0 && type?.Name.String is "CollectionExtensions" or "CollectionsMarshal")
        {
            return UnresolvedUse(member == "AsSpan" ? ReadsAll : member, where);
        }

        var copiesDictionary = NameOf(parameter) == "IDictionary" && type?.Namespace == "System.Collections.Generic";
        if ((type is null && !IsAssertion(called)) || (NameOf(parameter) != "IEnumerable" && !copiesDictionary))
        {
            return null;
        }

        var onlyCounts = (member is "Any" or "Count" && called.MethodSig.Params.Count == 1)
            || member == "TryGetNonEnumeratedCount";
        return UnresolvedUse(onlyCounts ? "get_Count" : ReadsAll, where);
    }

    /// <summary>A call that may touch state which no other access reports, such as <c>Array.Copy</c>.</summary>
    public static SharedUse? OfOpaqueCall(IMethod called, string where)
    {
        if (TypeOf(called) is not { } type)
        {
            return null;
        }

        var (name, member) = (type.FullName, called.Name.String);
        var isOpaque = called.MethodSig.HasThis
            ? name is "System.Span`1" or "System.ReadOnlySpan`1" or "System.Memory`1" or "System.Array"
                && member is "CopyTo" or "Fill" or "Clear"
            : !type.IsValueType && member is not ("Empty" or "get_CurrentManagedThreadId")
                && (name == "System.Array" || !LibraryTypes.IsIgnored(name))
                && KnownCalls.Of(called) >= Outside.Anything;
        return isOpaque ? new SharedUse(Opaque, CallName(name, member), UseKind.Call, where) : null;
    }

    /// <summary>The name of a call in reports, such as <c>Stream.Position</c>.</summary>
    public static string CallName(string type, string member) =>
        $"{LibraryTypes.ShortName(type)}.{member[(member.IndexOf('_') + 1)..]}";

    private static bool IsAssertion(IMethod called) => called.DeclaringType.Name.EndsWith("Assert")
        && TestFrameworks.Contain(called.DeclaringType.DefinitionAssembly?.Name ?? "");

    /// <summary>Whether a parameter is an <c>object</c>, or a type parameter that stands for a class.</summary>
    private static bool IsAnyObject(TypeSig parameter, IMethod called) =>
        parameter.ElementType is ElementType.Object or ElementType.MVar
        && SignatureTypes.Of([parameter], called) is
            [{ ElementType: ElementType.Object } or ClassSig or GenericInstSig { GenericType: ClassSig }];

    /// <summary>Most methods only store an object. Serializers and some assertions read its contents.</summary>
    private static bool ReadsContents(IMethod called)
    {
        var member = called.Name.String;
        var serializes = member.StartsWith("Serialize", StringComparison.Ordinal) || member == "WriteObject";
        return serializes
            ? TypeOf(called) is not null
            : member is "Equal" or "NotEqual" or "Equivalent" && IsAssertion(called);
    }

    private static SharedUse UnresolvedUse(string member, string where) =>
        new(Unresolved, member, UseKind.Call, where) { Member = member };

    private static string NameOf(TypeSig type) => type is ClassSig or GenericInstSig ? type.TypeName.Split('`')[0] : "";

    /// <summary>The type that declares a method of the base library; null for any other method.</summary>
    private static TypeDef? TypeOf(IMethod called) =>
        called.DeclaringType is not TypeSpec { TypeSig: ArraySigBase }
        && called.DeclaringType?.ScopeType?.ResolveTypeDef() is { } type && ReferenceResolver.IsInBaseLibrary(type)
            ? type
            : null;
}
