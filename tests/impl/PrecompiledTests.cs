using System.Reflection;
using System.Xml.Linq;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl;

/// <summary>Checks the condition under which build/Precompiled.targets may precompile non-local generic code.</summary>
public sealed class PrecompiledTests
{
    private const BindingFlags Declared = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static
        | BindingFlags.Instance | BindingFlags.DeclaredOnly;

    public static TheoryData<string> Assemblies =>
    [
        .. XDocument.Load(Path.Combine(Repository.Root, "build", "Precompiled.targets"))
            .Descendants("_NonLocal").Single().Value.Split(';'),
    ];

    [Theory]
    [MemberData(nameof(Assemblies))]
    public void An_assembly_with_non_local_code_has_generic_methods_only_in_generic_types(string name) =>
        Assert.Empty(Assembly.Load(name).GetTypes().Where(type => !type.IsGenericType)
            .SelectMany(type => type.GetMethods(Declared)).Where(method => method.IsGenericMethod)
            .Select(method => $"{method.DeclaringType}.{method.Name}"));
}
