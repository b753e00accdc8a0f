using System.Collections;
using System.Globalization;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Concurrency.Results;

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

/// <summary>The result of a call. Later changes of a returned object do not affect it.</summary>
/// <param name="Kind">How the call ended.</param>
/// <param name="Text">The value for reports, or the type of the exception.</param>
/// <param name="Exception">The exception; null for none.</param>
internal sealed record CallResult(ResultKind Kind, string Text, Exception? Exception = null)
{
    /// <summary>The result of a call that has not ended.</summary>
    public static readonly CallResult Pending = new(ResultKind.Pending, "does not return");

    /// <summary>The result of a call that returned nothing.</summary>
    public static readonly CallResult Void = new(ResultKind.Void, "done");

    /// <summary>The result of a call that takes the result of another call, if that call returned no value.</summary>
    public static readonly CallResult Skipped = new(ResultKind.Value, "skipped");

    /// <summary>Longer sequences have the same <see cref="Class"/>.</summary>
    private const int MaxClassItems = 3;

    private static readonly ValueText Values = new(FormatScalar);

    private Func<bool, ValueSnapshot>? _takeSnapshot;
    private string? _properties;

    /// <summary>The returned object; null for none.</summary>
    public object? Value { get; private init; }

    /// <summary>The structure of the value when it was returned; null if the call returned no value.</summary>
    public ValueSnapshot? Snapshot { get; private init; }

    /// <summary>Whether other work could run while the returned sequence was enumerated.</summary>
    public bool IsInterrupted { get; init; }

    /// <summary>The structure of the value, or else the text.</summary>
    public string Structure => Snapshot?.Structure ?? Text;

    /// <summary>The structure with the values of computed properties. The first use runs their getters.</summary>
    public string Properties =>
        _properties ??= Snapshot is { HasHiddenData: true } ? _takeSnapshot?.Invoke(true).Structure ?? "" : Structure;

    /// <summary>Whether the returned object has changed since it was returned.</summary>
    public bool HasChanged => _takeSnapshot?.Invoke(false).Structure != Snapshot?.Structure;

    /// <summary>A coarse class of the result. A search keeps the scenarios that reach new classes.</summary>
    public string Class => Kind != ResultKind.Value || Text is "null" or "true" or "false" ? Text
        : ItemCount is { } count ? $"{Math.Min(count, MaxClassItems)} items"
        : "value";

    /// <summary>The length of a returned sequence; null for other results.</summary>
    private int? ItemCount { get; init; }

    /// <summary>The result of a call that returned.</summary>
    /// <param name="value">The value.</param>
    /// <param name="items">The items of the value if it is a sequence; otherwise null.</param>
    /// <param name="takeSnapshot">Reads the structure of the value, given whether to call getters.</param>
    public static CallResult Of(object? value, IReadOnlyList<object?>? items, Func<bool, ValueSnapshot> takeSnapshot) =>
        new(ResultKind.Value, value is null || items is null ? Values.Of(value) : Format(value, items))
        {
            Value = value,
            ItemCount = items?.Count,
            Snapshot = takeSnapshot(false),
            _takeSnapshot = takeSnapshot,
        };

    /// <summary>The result of a call that threw.</summary>
    public static CallResult Threw(Exception exception) => exception is OperationCanceledException
        ? new(ResultKind.Exception, "canceled")
        : new(ResultKind.Exception, $"throws {exception.GetType().Name}", exception);

    /// <summary>Formats a value. The items of a set or a dictionary are sorted.</summary>
    public static string Format(object? value) => value is IEnumerable sequence and not string
        ? Format(sequence, sequence.Cast<object?>().Take(ValueSnapshot.MaxItems))
        : Values.Of(value);

    /// <summary>Whether a sequential run's result explains this result. The caller compares identities.</summary>
    /// <param name="sequential">The result of the same call in the sequential run.</param>
    /// <param name="comparison">How much of the values must be the same.</param>
    /// <param name="callsGetters">Whether different private fields match if the properties are equal.</param>
    public bool Matches(CallResult sequential, Comparison comparison, bool callsGetters)
    {
        if (Kind == ResultKind.Void || (Kind == ResultKind.Value && comparison == Comparison.AnyValue))
        {
            return sequential.Kind is ResultKind.Void or ResultKind.Value;
        }

        return Kind == sequential.Kind && (comparison == Comparison.Text
            ? Text == sequential.Text
            : Structure == sequential.Structure || (callsGetters && Properties == sequential.Properties));
    }

    private static string Format(object sequence, IEnumerable<object?> items)
    {
        var texts = items.Select(Values.Of);
        var ordered = ValueSnapshot.IsUnordered(sequence) ? texts.Order(StringComparer.Ordinal) : texts;
        return $"[{string.Join(", ", ordered)}]";
    }

    private static string FormatScalar(object value) => value switch
    {
        string text => $"\"{text.Replace("\r", "\\r").Replace("\n", "\\n")}\"",
        bool flag => flag ? "true" : "false",
        DateTime or DateTimeOffset => ((IFormattable)value).ToString("O", CultureInfo.InvariantCulture),
        _ => Convert.ToString(value, CultureInfo.InvariantCulture) ?? "",
    };
}
