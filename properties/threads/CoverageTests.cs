using System.Reflection;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Vigil.Core;
using Vigil.Tests.Support;

namespace Vigil.Properties.Threads;

/// <summary>Compares the tests of this project with the documentation comments of <c>impl</c>.</summary>
public sealed partial class CoverageTests
{
    private const BindingFlags AnyField =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static;

    [Fact]
    public void Every_class_that_is_documented_as_thread_safe_has_a_test()
    {
        var documented = Directory.GetDirectories(Path.Combine(Repository.Root, "impl"))
            .SelectMany(static folder => Directory.GetFiles(folder, "*.csproj"))
            .Select(LoadAssembly).SelectMany(FindThreadSafeClasses).ToList();
        var covered = typeof(CoverageTests).Assembly.GetTypes().SelectMany(static type => type.GetMethods())
            .Where(static method => method.IsDefined(typeof(SimulatedAttribute)))
            .SelectMany(static method => method.GetCustomAttributes<CoversAttribute>())
            .SelectMany(static attribute => attribute.Classes);

        var missing = documented.Except(covered).ToList();

        Assert.Contains(typeof(WatchableStore), documented);
        Assert.True(missing.Count == 0, $"Add a test with [Covers] for each class:\n{string.Join('\n', missing)}");
    }

    private static Assembly LoadAssembly(string project) => Assembly.Load(
        XDocument.Load(project).Descendants("AssemblyName").FirstOrDefault()?.Value
        ?? Path.GetFileNameWithoutExtension(project));

    /// <summary>Leaves out interfaces and classes without fields, which have nothing to race on.</summary>
    private static IEnumerable<Type> FindThreadSafeClasses(Assembly assembly)
    {
        var names = XDocument.Load(Path.ChangeExtension(assembly.Location, ".xml")).Descendants("member")
            .Where(static member => ThreadSafe().IsMatch(member.Value))
            .Select(static member => (string?)member.Attribute("name")).ToHashSet();
        return assembly.GetTypes()
            .Where(type => names.Contains($"T:{type.FullName?.Replace('+', '.')}"))
            .Where(static type => type.GetFields(AnyField).Any(static field => !field.IsLiteral));
    }

    [GeneratedRegex(@"(?<!(not|must\s+be)\s+)thread-safe", RegexOptions.IgnoreCase)]
    private static partial Regex ThreadSafe();
}
