using FsCheck;
using FsCheck.Fluent;

namespace Vigil.Tests.Support;

/// <summary>Makes sure that a property did not hold merely because nothing happened in its cases.</summary>
internal static class RequiredClasses
{
    /// <summary>Classifies a case as FsCheck does, and fails the property if too few cases are in the class.</summary>
    public static Property Classify(this Property property, bool condition, string name, int atLeastPercent)
    {
        PropertyRun.Current.Count(name, condition, atLeastPercent);
        return property.Classify(condition, name);
    }
}
