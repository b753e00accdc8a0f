using dnlib.DotNet;

namespace Vigil.Sim.RaceFinder;

/// <summary>Resolves each type reference of a module once.</summary>
/// <remarks>
/// Most .NET types are forwarded to another assembly, and dnlib finds a forwarder by a linear search. Instrumentation
/// resolves a type for every call and field access.
/// </remarks>
/// <param name="assemblies">Opens the referenced assemblies.</param>
internal sealed class CachingTypeResolver(IAssemblyResolver assemblies) : IResolver
{
    private readonly Resolver _resolver = new(assemblies);
    private readonly Dictionary<(TypeRef, ModuleDef), TypeDef?> _types = [];

    /// <inheritdoc/>
    public TypeDef? Resolve(TypeRef typeRef, ModuleDef sourceModule)
    {
        if (!_types.TryGetValue((typeRef, sourceModule), out var type))
        {
            type = _resolver.Resolve(typeRef, sourceModule);
            _types[(typeRef, sourceModule)] = type;
        }

        return type;
    }

    /// <inheritdoc/>
    public IMemberForwarded? Resolve(MemberRef memberRef) => _resolver.Resolve(memberRef);
}
