using dnlib.DotNet;

namespace Vigil.Sim.Control.Races;

/// <summary>The types in a member's signature, as the code that uses the member sees them.</summary>
internal static class SignatureTypes
{
    /// <summary>Replaces type parameters with the type arguments that the user has given.</summary>
    /// <param name="types">The types as the member declares them.</param>
    /// <param name="declaring">The declaring type, as the user names it.</param>
    /// <returns>Null if a type is built from type parameters in an unsupported way.</returns>
    public static List<TypeSig>? Of(IEnumerable<TypeSig> types, ITypeDefOrRef declaring)
    {
        var arguments = declaring.TryGetGenericInstSig()?.GenericArguments;
        var seen = types.Select(type => Of(type, arguments)).ToList();
        return seen.Contains(null) ? null : seen.OfType<TypeSig>().ToList();
    }

    private static TypeSig? Of(TypeSig type, IList<TypeSig>? arguments) => type switch
    {
        _ when arguments is null || !type.ContainsGenericParameter => type,
        GenericVar parameter => arguments[(int)parameter.Number],
        ByRefSig reference => Of(reference.Next, arguments) is { } next ? new ByRefSig(next) : null,
        SZArraySig array => Of(array.Next, arguments) is { } next ? new SZArraySig(next) : null,
        GenericInstSig generic when generic.GenericArguments.Select(one => Of(one, arguments)).ToList() is var inner
            && !inner.Contains(null) => new GenericInstSig(generic.GenericType, inner.OfType<TypeSig>().ToList()),
        _ => null,
    };
}
