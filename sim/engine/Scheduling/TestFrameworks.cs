namespace Vigil.Sim.Engine;

/// <summary>What xunit, NUnit, MSTest and TUnit have in common.</summary>
internal static class TestFrameworks
{
    /// <summary>The names of the frameworks, for messages.</summary>
    public const string Names = "xunit, NUnit, MSTest or TUnit";

    private const string SkipPrefix = "The test skips itself: ";

    /// <summary>The beginnings of the names of the assemblies that run tests and check their results.</summary>
    private static readonly string[] Assemblies =
    [
        "xunit", "nunit", "MSTest", "TUnit", "Microsoft.VisualStudio.TestPlatform", "Microsoft.TestPlatform",
        "Microsoft.Testing", "FluentAssertions", "AwesomeAssertions", "Shouldly", "FsCheck", "Vigil.Simulation",
    ];

    /// <summary>Whether an assembly is part of a test framework, or a library of assertions.</summary>
    public static bool Contain(string assembly) =>
        Array.Exists(Assemblies, one => assembly.StartsWith(one, StringComparison.OrdinalIgnoreCase));

    /// <summary>The error for a test that says that it does not apply.</summary>
    public static UncontrolledException Skips(string reason) => new(SkipPrefix + reason);

    /// <summary>Whether a message is that of <see cref="Skips"/>.</summary>
    public static bool IsSkip(string message) => message.StartsWith(SkipPrefix, StringComparison.Ordinal);

    /// <summary>The error for something that only the runner of a test's framework can provide.</summary>
    public static UncontrolledException Needs(string what) =>
        new($"The test needs {what}, which only its test framework's runner provides.");

    /// <summary>The same for an attribute.</summary>
    public static UncontrolledException Needs(Attribute what) =>
        Needs($"[{what.GetType().Name.Split(nameof(Attribute))[0]}]");
}
