using FsCheck;
using FsCheck.Fluent;

namespace Vigil.Sim.FsCheck;

/// <summary>Provides extension methods for properties that have a <see cref="SeededPropertyAttribute"/>.</summary>
public static class PropertyExtensions
{
    /// <summary>Classifies an input as FsCheck does, and fails the test if too few inputs are in the class.</summary>
    /// <param name="property">The result for the input.</param>
    /// <param name="condition">Whether the input is in the class.</param>
    /// <param name="name">The name of the class.</param>
    /// <param name="atLeastPercent">The required share of the classified inputs, from 0 to 100.</param>
    /// <returns>The classified property.</returns>
    /// <exception cref="ArgumentOutOfRangeException">The share is less than 0 or greater than 100.</exception>
    /// <exception cref="InvalidOperationException">The caller is not a seeded property.</exception>
    public static Property Classify(this Property property, bool condition, string name, int atLeastPercent)
    {
        ArgumentNullException.ThrowIfNull(property);
        ArgumentNullException.ThrowIfNull(name);
        ArgumentOutOfRangeException.ThrowIfNegative(atLeastPercent);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(atLeastPercent, 100);
        SeededRun.Current.Shares.Count(name, condition, atLeastPercent);
        return property.Classify(condition, name);
    }
}
