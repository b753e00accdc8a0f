using System.Reflection;

namespace Vigil.Sim.RaceFinder;

/// <summary>What an attribute means to a test.</summary>
internal enum Role
{
    /// <summary>It does not change how a test runs.</summary>
    None,

    /// <summary>It is a part of the framework that only the framework's own runner can obey.</summary>
    Unknown,

    /// <summary>The method is a test.</summary>
    Test,

    /// <summary>It gives rows to a test.</summary>
    Data,

    /// <summary>The test, or all tests of the class, run only on request or not at all.</summary>
    Skip,

    /// <summary>The framework runs the test again after a failure. The search reports the first failure.</summary>
    Retry,

    /// <summary>The test fails if it takes longer.</summary>
    Timeout,

    /// <summary>The method runs before all tests of the assembly.</summary>
    BeforeAssembly,

    /// <summary>The method runs before all tests of its class.</summary>
    BeforeClass,

    /// <summary>The method runs before each test of its class.</summary>
    BeforeTest,

    /// <summary>The method runs after each test of its class.</summary>
    AfterTest,

    /// <summary>The method runs after all tests of its class.</summary>
    AfterClass,

    /// <summary>The method runs after all tests of the assembly.</summary>
    AfterAssembly,
}

/// <summary>The attributes of MSTest and TUnit that <see cref="OwnRunner"/> obeys, or that do no harm.</summary>
internal static class KnownAttributes
{
    /// <summary>The namespace of MSTest.</summary>
    public const string MSTest = "Microsoft.VisualStudio.TestTools.UnitTesting.";

    /// <summary>The namespace of TUnit.</summary>
    public const string TUnit = "TUnit.Core.";

    /// <summary>By the exact type, since a subclass may do anything; a hook of TUnit with its scope.</summary>
    private static readonly Dictionary<string, Role> Roles = new(
    [
        .. Of(MSTest, Role.Test, "TestMethod", "DataTestMethod"),
        .. Of(MSTest, Role.Data, "DataRow", "DynamicData"),
        .. Of(MSTest, Role.Skip, "Ignore"),
        .. Of(MSTest, Role.Timeout, "Timeout"),
        .. Of(MSTest, Role.BeforeAssembly, "AssemblyInitialize"),
        .. Of(MSTest, Role.BeforeClass, "ClassInitialize"),
        .. Of(MSTest, Role.BeforeTest, "TestInitialize"),
        .. Of(MSTest, Role.AfterTest, "TestCleanup"),
        .. Of(MSTest, Role.AfterClass, "ClassCleanup"),
        .. Of(MSTest, Role.AfterAssembly, "AssemblyCleanup"),
        .. Of(
            MSTest, Role.None, "TestClass", "TestCategory", "TestProperty", "Description", "Owner", "Priority",
            "WorkItem", "GitHubWorkItem", "Parallelize", "DoNotParallelize"),
        .. Of(TUnit, Role.Test, "Test"),
        .. Of(TUnit, Role.Data, "Arguments", "MethodDataSource", "MatrixDataSource"),
        .. Of(TUnit, Role.Retry, "Retry"),
        .. Of(TUnit, Role.Skip, "Skip", "Explicit"),
        .. Of(TUnit, Role.Timeout, "Timeout"),
        .. Of(TUnit, Role.BeforeAssembly, "Before TestSession", "Before Assembly"),
        .. Of(TUnit, Role.BeforeClass, "Before Class"),
        .. Of(TUnit, Role.BeforeTest, "Before Test"),
        .. Of(TUnit, Role.AfterTest, "After Test"),
        .. Of(TUnit, Role.AfterClass, "After Class"),
        .. Of(TUnit, Role.AfterAssembly, "After TestSession", "After Assembly"),
        .. Of(
            TUnit, Role.None, "Category", "Property", "DisplayName", "NotInParallel", "ParallelGroup",
            "ParallelLimiter", "Repeat", "InheritsTests", "Matrix", "MatrixRange", "MatrixExclusion"),
        .. Of("Vigil.Simulation.MSTest.", Role.Test, "Simulated"),
        .. Of("Vigil.Simulation.TUnit.", Role.None, "Simulated", "AssemblyMark"),
    ]);

    /// <summary>The role of an attribute.</summary>
    public static Role RoleOf(Attribute attribute)
    {
        var type = attribute.GetType();
        var name = $"{type.Namespace}.{type.Name.Split(nameof(Attribute))[0]}";
        return !Reflected.NamesOf(type).Any(IsOfFramework) ? Role.None
            : Roles.TryGetValue(attribute.Get("HookType") is { } scope ? $"{name} {scope}" : name, out var role) ? role
            : attribute.IsA($"{MSTest}ITestDataSource") ? Role.Data
            : attribute.IsA($"{MSTest}TestCategoryBaseAttribute", $"{TUnit}CategoryAttribute") ? Role.None
            : Role.Unknown;
    }

    /// <summary>The first attribute of a member that has a role; null for none.</summary>
    public static Attribute? Find(MemberInfo member, Role role) =>
        member.GetCustomAttributes().FirstOrDefault(one => RoleOf(one) == role);

    private static bool IsOfFramework(string name) =>
        name.StartsWith(MSTest, StringComparison.Ordinal) || name.StartsWith(TUnit, StringComparison.Ordinal);

    private static IEnumerable<KeyValuePair<string, Role>> Of(string space, Role role, params string[] names) =>
        names.Select(name => KeyValuePair.Create(space + name, role));
}
