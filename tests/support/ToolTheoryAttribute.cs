using System.Runtime.CompilerServices;
using Xunit;

namespace Vigil.Tests.Support;

/// <summary>A theory that is skipped, with the reason, if the machine lacks a tool.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class ToolTheoryAttribute : TheoryAttribute
{
    /// <summary>Looks for the tool.</summary>
    /// <param name="tool">A constant of <see cref="Tool"/>.</param>
    /// <param name="test">The test's name, which the compiler fills in.</param>
    public ToolTheoryAttribute(string tool, [CallerMemberName] string test = "")
    {
        Skip = Tool.FindMissingReason(tool);

        // `dotnet test` prints the names of skipped tests, but not the reasons.
        DisplayName = Skip is null ? null : $"{test}: {Skip}";
    }
}
