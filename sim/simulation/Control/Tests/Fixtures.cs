using System.Reflection;

namespace Vigil.Sim.Control.Tests;

/// <summary>
/// The fixtures that xunit tests share. Here each execution has its own, so that none sees what another one has left.
/// </summary>
internal static class Fixtures
{
    private const string OfAssembly = "Xunit.AssemblyFixtureAttribute";
    private const string OfCollection = "Xunit.ICollectionFixture`1";
    private const string OfClass = "Xunit.IClassFixture`1";
    private const string Collection = "Xunit.CollectionAttribute";
    private const string Definition = "Xunit.CollectionDefinitionAttribute";

    /// <summary>The fixtures of a test class, in order of creation: a later one may depend on an earlier one.</summary>
    public static IReadOnlyList<Type> Of(Type test)
    {
        var definition = DefinitionOf(test);
        return
        [
            .. test.Assembly.GetCustomAttributesData().Where(static one => one.AttributeType.FullName == OfAssembly)
                .Select(static one => one.ConstructorArguments[0].Value).OfType<Type>()
                .Concat(In(definition, OfCollection))
                .Concat(In(definition, OfClass))
                .Concat(In(test, OfClass))
                .Distinct(),
        ];
    }

    private static IEnumerable<Type> In(Type? type, string kind) =>
        (type?.GetInterfaces() ?? [])
            .Where(one => one.IsGenericType && one.GetGenericTypeDefinition().FullName == kind)
            .Select(static one => one.GenericTypeArguments[0]);

    /// <summary>The class that defines what the test's collection shares; null when there is none.</summary>
    private static Type? DefinitionOf(Type test)
    {
        for (var type = test; type is not null; type = type.BaseType)
        {
            // In xunit 3 and later, the class may be a type argument of the attribute.
            if (Find(type, Collection) is { } mine)
            {
                return mine.AttributeType.GenericTypeArguments.FirstOrDefault() ?? NameIn(mine) switch
                {
                    Type definition => definition,
                    var name => Array.Find(
                        test.Assembly.GetTypes(), one => Find(one, Definition) is { } its && Equals(NameIn(its), name)),
                };
            }
        }

        return null;
    }

    private static CustomAttributeData? Find(Type type, string attribute) => type.GetCustomAttributesData()
        .FirstOrDefault(one => one.AttributeType.FullName?.Split('`')[0] == attribute);

    private static object? NameIn(CustomAttributeData attribute) =>
        attribute.ConstructorArguments is [{ Value: var name }, ..] ? name : null;
}
