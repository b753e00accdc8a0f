using System.Text.RegularExpressions;

namespace Vigil.Sim.RaceFinder;

/// <summary>The failure of a test as its framework reports it, which is in words.</summary>
/// <param name="typeName">The name of the exception's type, with or without its namespace.</param>
/// <param name="message">Its message.</param>
/// <param name="stackTrace">Its stack trace; null for none.</param>
/// <param name="inner">Its cause; null for none.</param>
internal sealed partial class TestFailedException(
    string typeName, string message, string? stackTrace, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>The name of the type of an exception, or of the one that it stands for.</summary>
    public static string TypeNameOf(Exception failure) =>
        failure is TestFailedException reported ? reported.TypeName : failure.GetType().Name;

    /// <inheritdoc/>
    public override string? StackTrace => stackTrace;

    private string TypeName => typeName.Split('[')[0].Split('.', '+')[^1];

    /// <summary>Reads a message of NUnit or MSTest, which names the type unless an assertion has failed.</summary>
    public static TestFailedException Parse(string message, string? stackTrace) =>
        Thrown().Match(message) is { Success: true } thrown
            ? new TestFailedException(thrown.Groups[1].Value, message[thrown.Length..].TrimEnd(), stackTrace)
            : new TestFailedException("AssertionException", message.Trim(), stackTrace);

    [GeneratedRegex(@"^(?:.* threw exception[:.]\s+)?([\w.+`]+\.[\w+`]+) ?: ")]
    private static partial Regex Thrown();
}
