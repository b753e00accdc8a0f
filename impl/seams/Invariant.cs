using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Vigil.Seams;

/// <summary>Asserts that the code is correct. If an assertion fails, continuing would hide a bug.</summary>
/// <remarks>Also enabled in release builds: a crash here is better than a wrong result elsewhere.</remarks>
internal static class Invariant
{
    /// <summary>Throws <see cref="UnreachableException"/> unless <paramref name="condition"/> holds.</summary>
    /// <param name="condition">The condition that must hold.</param>
    /// <param name="because">What has happened if it does not, or the violated rule.</param>
    /// <param name="expression">Set by the compiler.</param>
    public static void Holds(
        [DoesNotReturnIf(false)] bool condition,
        string because,
        [CallerArgumentExpression(nameof(condition))] string expression = "")
    {
        if (!condition)
        {
            Broken($"{because} ({expression})");
        }
    }

    /// <summary>
    /// Creates the exception for code that must be unreachable, such as after a switch that covers every case.
    /// </summary>
    /// <param name="because">The reason why it is unreachable, as a sentence.</param>
    public static UnreachableException Unreachable(string because) => new(because);

    [DoesNotReturn]
    private static void Broken(string message) => throw new UnreachableException(message);
}
