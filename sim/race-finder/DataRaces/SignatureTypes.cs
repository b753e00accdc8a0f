using dnlib.DotNet;

namespace Vigil.Sim.RaceFinder;

/// <summary>The types in a member's signature, as the code that uses the member sees them.</summary>
internal static class SignatureTypes
{
    /// <summary>Replaces type parameters with the type arguments that the user has given.</summary>
    /// <param name="types">The types as the member declares them.</param>
    /// <param name="member">The member, as the user names it.</param>
    /// <returns>Null if a type is built from type parameters in an unsupported way.</returns>
    public static List<TypeSig>? Of(IEnumerable<TypeSig> types, IMemberRef member)
    {
        var ofType = member.DeclaringType.TryGetGenericInstSig()?.GenericArguments;
        var ofMethod = (member as MethodSpec)?.GenericInstMethodSig.GenericArguments;
        return SubstituteAll(types);

        List<TypeSig>? SubstituteAll(IEnumerable<TypeSig> declared)
        {
            var substituted = declared.Select(Substitute).ToList();
            return substituted.Contains(null) ? null : [.. substituted.OfType<TypeSig>()];
        }

        TypeSig? Substitute(TypeSig type) => type switch
        {
            ModifierSig modified => Substitute(modified.Next),
            { ContainsGenericParameter: false } => type,
            GenericVar parameter => ofType?[(int)parameter.Number] ?? type,
            GenericMVar parameter => ofMethod?[(int)parameter.Number],
            ByRefSig when Substitute(type.Next) is { } target => new ByRefSig(target),
            SZArraySig when Substitute(type.Next) is { } element => new SZArraySig(element),
            GenericInstSig generic when SubstituteAll(generic.GenericArguments) is { } arguments =>
                new GenericInstSig(generic.GenericType, arguments),
            _ => null,
        };
    }

    /// <summary>The signature of a type; null if it is unknown whether the type is a class or a struct.</summary>
    public static TypeSig? Of(ITypeDefOrRef type) =>
        type is TypeRef reference && reference.Resolve() is null ? null : type.ToTypeSig();
}
