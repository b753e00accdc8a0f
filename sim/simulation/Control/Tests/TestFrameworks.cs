using System.Reflection;

namespace Vigil.Sim.Control.Tests;

/// <summary>What an attribute means to a test.</summary>
internal enum Role
{
    /// <summary>The method is a test.</summary>
    Test,

    /// <summary>The test, or all tests of the class, run only on request or not at all.</summary>
    Skip,

    /// <summary>The test needs something that only its framework's runner provides.</summary>
    Unsupported,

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

    /// <summary>The methods of the class run around all tests of its namespace.</summary>
    AroundNamespace,
}

/// <summary>
/// The attributes of xunit, NUnit, MSTest and TUnit. They are known by name, because each test assembly brings its own
/// version of its framework.
/// </summary>
internal static class TestFrameworks
{
    /// <summary>The names of the frameworks, for messages.</summary>
    public const string Names = "xunit, NUnit, MSTest or TUnit";

    /// <summary>The namespace of NUnit.</summary>
    public const string NUnit = "NUnit.Framework.";

    /// <summary>The namespace of MSTest.</summary>
    public const string MSTest = "Microsoft.VisualStudio.TestTools.UnitTesting.";

    /// <summary>The namespace of TUnit.</summary>
    public const string TUnit = "TUnit.Core.";

    /// <summary>The beginning of the message of xunit's exception for a test that skips itself.</summary>
    public const string XunitSkip = "$XunitDynamicSkip$";

    /// <summary>Attributes, their base classes or their interfaces; a hook of TUnit with its scope.</summary>
    private static readonly Dictionary<string, Role> Roles = new(StringComparer.Ordinal)
    {
        ["Xunit.FactAttribute"] = Role.Test,
        [$"{NUnit}TestAttribute"] = Role.Test,
        [$"{NUnit}TestCaseAttribute"] = Role.Test,
        [$"{NUnit}TestCaseSourceAttribute"] = Role.Test,
        [$"{NUnit}TheoryAttribute"] = Role.Test,
        [$"{NUnit}IgnoreAttribute"] = Role.Skip,
        [$"{NUnit}ExplicitAttribute"] = Role.Skip,
        [$"{NUnit}ITestAction"] = Role.Unsupported,
        [$"{NUnit}SetCultureAttribute"] = Role.Unsupported,
        [$"{NUnit}SetUICultureAttribute"] = Role.Unsupported,
        [$"{NUnit}SetUpFixtureAttribute"] = Role.AroundNamespace,
        [$"{NUnit}OneTimeSetUpAttribute"] = Role.BeforeClass,
        [$"{NUnit}SetUpAttribute"] = Role.BeforeTest,
        [$"{NUnit}TearDownAttribute"] = Role.AfterTest,
        [$"{NUnit}OneTimeTearDownAttribute"] = Role.AfterClass,
        [$"{MSTest}TestMethodAttribute"] = Role.Test,
        [$"{MSTest}IgnoreAttribute"] = Role.Skip,
        [$"{MSTest}ExpectedExceptionBaseAttribute"] = Role.Unsupported,
        [$"{MSTest}AssemblyInitializeAttribute"] = Role.BeforeAssembly,
        [$"{MSTest}ClassInitializeAttribute"] = Role.BeforeClass,
        [$"{MSTest}TestInitializeAttribute"] = Role.BeforeTest,
        [$"{MSTest}TestCleanupAttribute"] = Role.AfterTest,
        [$"{MSTest}ClassCleanupAttribute"] = Role.AfterClass,
        [$"{MSTest}AssemblyCleanupAttribute"] = Role.AfterAssembly,
        [$"{TUnit}TestAttribute"] = Role.Test,
        [$"{TUnit}SkipAttribute"] = Role.Skip,
        [$"{TUnit}ExplicitAttribute"] = Role.Skip,
        [$"{TUnit}DependsOnAttribute"] = Role.Unsupported,
        [$"{TUnit}BeforeAttribute TestSession"] = Role.BeforeAssembly,
        [$"{TUnit}BeforeAttribute Assembly"] = Role.BeforeAssembly,
        [$"{TUnit}BeforeAttribute Class"] = Role.BeforeClass,
        [$"{TUnit}BeforeAttribute Test"] = Role.BeforeTest,
        [$"{TUnit}AfterAttribute Test"] = Role.AfterTest,
        [$"{TUnit}AfterAttribute Class"] = Role.AfterClass,
        [$"{TUnit}AfterAttribute Assembly"] = Role.AfterAssembly,
        [$"{TUnit}AfterAttribute TestSession"] = Role.AfterAssembly,
    };

    /// <summary>The exceptions by which a test says that it does not apply.</summary>
    private static readonly string[] Skips =
    [
        "Xunit.SkipException", $"{NUnit}IgnoreException", $"{NUnit}InconclusiveException",
        $"{MSTest}AssertInconclusiveException", $"{TUnit}Exceptions.SkipTestException",
    ];

    /// <summary>The beginnings of the names of the assemblies that run tests and check their results.</summary>
    private static readonly string[] Assemblies =
    [
        "xunit", "nunit", "MSTest", "TUnit", "Microsoft.VisualStudio.TestPlatform", "Microsoft.TestPlatform",
        "Microsoft.Testing", "FluentAssertions", "AwesomeAssertions", "Shouldly", "FSharp.Core", "Vigil.Simulation",
    ];

    /// <summary>Whether an assembly is part of a test framework, or a library of assertions.</summary>
    public static bool Contain(string assembly) =>
        Array.Exists(Assemblies, one => assembly.StartsWith(one, StringComparison.OrdinalIgnoreCase));

    /// <summary>The first attribute of a member that has a role; null for none.</summary>
    public static Attribute? Find(MemberInfo member, Role role) => member.GetCustomAttributes().FirstOrDefault(one =>
    {
        var scope = one.Get("HookType") is { } hook ? $" {hook}" : "";
        return NamesOf(one.GetType()).Any(name => Roles.TryGetValue(name + scope, out var its) && its == role);
    });

    /// <summary>Whether an object is of a class, or has an interface, with one of these full names.</summary>
    public static bool IsA(this object one, params string[] names) => NamesOf(one.GetType()).Any(names.Contains);

    /// <summary>The value of a property; null if there is no such property.</summary>
    public static object? Get(this object one, string property) => Array.Find(
        one.GetType().GetProperties(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic),
        found => found.Name == property)?.GetValue(one);

    /// <summary>The reason that a test gives for skipping itself; null for any other exception.</summary>
    public static string? SkipReasonOf(Exception failure) =>
        failure.Message.StartsWith(XunitSkip, StringComparison.Ordinal) ? failure.Message[XunitSkip.Length..]
        : failure.IsA(Skips) ? failure.Message
        : null;

    /// <summary>Whether an attribute or a row of data says that its test does not run.</summary>
    /// <param name="one">The attribute or the row.</param>
    /// <param name="test">The class of the test, which may have the condition.</param>
    public static bool IsSkipped(object one, Type test)
    {
        // A data attribute of xunit throws if it is asked for a value that was not set.
        return one.Get(one.IsA("Xunit.v3.DataAttribute") ? "ExplicitAsNullable" : "Explicit") is true
            || one.Get("IgnoreMessage") is string { Length: > 0 }
            || (one.Get("Skip") is string && Condition("SkipWhen") != false && Condition("SkipUnless") != true);

        bool? Condition(string name) => one.Get(name) is string property
            ? (one.Get("SkipType") as Type ?? test).GetProperty(property, TestAssembly.Any)?.GetValue(null) as bool?
            : null;
    }

    private static IEnumerable<string> NamesOf(Type type)
    {
        for (var one = type; one is not null; one = one.BaseType)
        {
            yield return $"{one.Namespace}.{one.Name}";
        }

        foreach (var one in type.GetInterfaces())
        {
            yield return $"{one.Namespace}.{one.Name}";
        }
    }
}
