using FsCheck;
using Microsoft.FSharp.Collections;
using Vigil.Sim.Engine;

namespace Vigil.Sim.FsCheck;

/// <summary>Formats a generated value for the failure message and for comparison with a recorded input.</summary>
/// <remarks>FsCheck truncates long collections, and prints only the type name of a collection in a record.</remarks>
internal static class InputText
{
    private static readonly ValueText Text = new(static value => Runner.argumentsToString(ListModule.Singleton(value)));

    /// <inheritdoc cref="ValueText.Of"/>
    public static string Of(object? value) => Text.Of(value);
}
