using FsCheck;
using Vigil.Sim.FsCheck;

namespace Vigil.Tests.Support;

/// <summary>Makes the package's extension available in the namespace of this repository's attribute.</summary>
internal static class RequiredClasses
{
    /// <inheritdoc cref="PropertyExtensions.Classify"/>
    public static Property Classify(this Property property, bool condition, string name, int atLeastPercent) =>
        PropertyExtensions.Classify(property, condition, name, atLeastPercent);
}
