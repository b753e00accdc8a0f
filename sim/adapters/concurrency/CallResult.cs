using System.Collections;
using System.Globalization;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Concurrency;

/// <summary>How a call ended.</summary>
internal enum ResultKind
{
    /// <summary>The call has not ended.</summary>
    Pending,

    /// <summary>The call returned nothing.</summary>
    Void,

    /// <summary>The call returned a value.</summary>
    Value,

    /// <summary>The call threw an exception or was canceled.</summary>
    Exception,
}

/// <summary>The result of a call. A value is kept as text, so later changes of the object do not affect it.</summary>
/// <param name="Kind">How the call ended.</param>
/// <param name="Text">The value, or the type of the exception.</param>
/// <param name="Exception">The exception; null for none.</param>
internal sealed record CallResult(ResultKind Kind, string Text, Exception? Exception = null)
{
    /// <summary>The result of a call that has not ended.</summary>
    public static readonly CallResult Pending = new(ResultKind.Pending, "does not return");

    /// <summary>The number of items that are read from a returned sequence, which may be infinite.</summary>
    private const int MaxItems = 10_000;

    private static readonly CallResult Void = new(ResultKind.Void, "done");

    /// <summary>The name of a type in the value whose text shows no data; null for none.</summary>
    public string? OpaqueType { get; private init; }

    /// <summary>The result of a call that returned.</summary>
    public static CallResult Of(object? value)
    {
        if (value == Function.Void)
        {
            return Void;
        }

        string? opaqueType = null;
        var text = Format(value, new ValueText(scalar =>
        {
            var scalarText = FormatScalar(scalar);
            opaqueType ??= scalarText == scalar.GetType().ToString() ? scalar.GetType().Name : null;
            return scalarText;
        }));
        return new CallResult(ResultKind.Value, text) { OpaqueType = opaqueType };
    }

    /// <summary>The result of a call that threw.</summary>
    public static CallResult Threw(Exception exception) => exception is OperationCanceledException
        ? new(ResultKind.Exception, "canceled")
        : new(ResultKind.Exception, $"throws {exception.GetType().Name}", exception);

    /// <summary>Formats a value. The items of a set or a dictionary are sorted.</summary>
    public static string Format(object? value) => Format(value, new ValueText(FormatScalar));

    /// <summary>Whether a sequential run's result explains this result.</summary>
    /// <param name="sequential">The result of the same call in the sequential run.</param>
    /// <param name="comparesValues">False to accept any return value.</param>
    public bool Matches(CallResult sequential, bool comparesValues) =>
        Kind == ResultKind.Void || (Kind == ResultKind.Value && !comparesValues)
            ? sequential.Kind is ResultKind.Void or ResultKind.Value
            : Kind == sequential.Kind && Text == sequential.Text;

    private static string Format(object? value, ValueText values)
    {
        if (value is string or not IEnumerable)
        {
            return values.Of(value);
        }

        var items = ((IEnumerable)value).Cast<object?>().Take(MaxItems).Select(values.Of);
        var isUnordered = value is IDictionary || value.GetType().GetInterface("IReadOnlySet`1") is not null;
        return $"[{string.Join(", ", isUnordered ? items.Order(StringComparer.Ordinal) : items)}]";
    }

    private static string FormatScalar(object value) => value switch
    {
        string text => $"\"{text.Replace("\r", "\\r").Replace("\n", "\\n")}\"",
        bool flag => flag ? "true" : "false",
        DateTime or DateTimeOffset => ((IFormattable)value).ToString("O", CultureInfo.InvariantCulture),
        _ => Convert.ToString(value, CultureInfo.InvariantCulture) ?? "",
    };
}
