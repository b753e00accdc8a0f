using Xunit.Abstractions;
using Xunit.Sdk;

namespace Vigil.Properties.Threads;

/// <summary>Names the classes that a test uses from several threads. Each class becomes a trait for filters.</summary>
/// <param name="classes">The classes.</param>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true)]
[TraitDiscoverer("Vigil.Properties.Threads.CoversDiscoverer", "Vigil.Properties.Threads")]
public sealed class CoversAttribute(params Type[] classes) : Attribute, ITraitAttribute
{
    /// <summary>The classes.</summary>
    public Type[] Classes => classes;
}

/// <summary>Reads the traits of a <see cref="CoversAttribute"/>.</summary>
public sealed class CoversDiscoverer : ITraitDiscoverer
{
    /// <inheritdoc/>
    public IEnumerable<KeyValuePair<string, string>> GetTraits(IAttributeInfo traitAttribute) => traitAttribute
        .GetNamedArgument<Type[]>(nameof(CoversAttribute.Classes))
        .Select(static type => KeyValuePair.Create("Covers", type.Name.Split('`')[0]));
}
