using System.Collections;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Suites;

/// <summary>Draws messages from their schema: every field, with the usual and the odd values of its type.</summary>
/// <param name="draw">Makes the choices.</param>
/// <param name="revision">The current revision, around which numbers are drawn.</param>
internal sealed class SchemaRandom(WorkloadRandom draw, Func<long> revision)
{
    private const int DepthMax = 5;

    /// <summary>The number of the last messages of a type of which near copies are made.</summary>
    private const int Varied = 4;

    private static readonly int[] KeyCounts = [2, 4, 8, 24];
    private static readonly int[] Shares = [0, 10, 30, 70];
    private static readonly long[] SmallNumbers = [1, 2, 3, 3600];
    private static readonly long[] OddNumbers =
        [-1, -2, long.MinValue, int.MaxValue, (1L << 32) + 1, (1L << 53) + 1, 9_000_000_001, long.MaxValue];

    private readonly int _keys = draw.OneOf("keys", KeyCounts);

    /// <summary>The percentage of odd values, which are mostly refused.</summary>
    private readonly int _odd = draw.Below("oddness", 5);

    /// <summary>How often each field is set in this execution. Leaving some out makes room for the others.</summary>
    private readonly Dictionary<FieldDescriptor, int> _shares = [];
    private readonly List<IMessage> _drawn = [];

    /// <summary>The values of strings.</summary>
    public IReadOnlyList<string> Texts { get; init; } =
        ["root", "a", "b", "http://a:2380", "http://b:2380", "3.5.0", "\u00e4\n"];

    /// <summary>Draws whether and how a message is a near copy of an earlier one; null if none is.</summary>
    public WorkloadRandom? Variations { get; init; }

    /// <summary>Draws a message of a type, or varies one of the last.</summary>
    public T Draw<T>()
        where T : IMessage<T>, new()
    {
        var earlier = _drawn.OfType<T>().TakeLast(Varied).ToList();
        var message = earlier.Count > 0 && Variations is { } vary && vary.Chance("near copy", 25)
            ? Vary(vary.OneOf("original", earlier).Clone(), vary)
            : (T)Draw(new T().Descriptor);
        if (Variations?.Chance("without contradictions", 80) == true)
        {
            foreach (var put in PartsOf(message).OfType<Api.PutRequest>())
            {
                put.Value = put.IgnoreValue ? ByteString.Empty : put.Value;
                put.Lease = put.IgnoreLease ? 0 : put.Lease;
            }
        }

        _drawn.Add(message.Clone());
        return message;
    }

    /// <summary>Draws a message.</summary>
    public IMessage Draw(MessageDescriptor type, int depth = 0)
    {
        var message = type.Parser.ParseFrom(ByteString.Empty);
        foreach (var field in type.Fields.InFieldNumberOrder())
        {
            if (field.IsRepeated)
            {
                var items = (IList)field.Accessor.GetValue(message);
                for (var left = DrawCount(field, depth); left > 0; left--)
                {
                    // The items of a long list are plain.
                    items.Add(DrawValue(field, left > 4 ? DepthMax : depth));
                }
            }
            else if (field.ContainingOneof is null && draw.Chance(field.FullName, ShareOf(field)))
            {
                field.Accessor.SetValue(message, DrawValue(field, depth));
            }
        }

        foreach (var choice in type.Oneofs.Where(_ => !IsOdd()))
        {
            var field = draw.OneOf(choice.FullName, [.. choice.Fields]);
            field.Accessor.SetValue(message, DrawValue(field, depth));
        }

        OrderRange(message);
        return message;
    }

    private static IEnumerable<IMessage> PartsOf(object? value) => value switch
    {
        IMessage message => message.Descriptor.Fields.InFieldNumberOrder()
            .SelectMany(field => PartsOf(field.Accessor.GetValue(message))).Prepend(message),
        IList items => items.Cast<object>().SelectMany(PartsOf),
        _ => [],
    };

    /// <summary>Sets or clears one field wherever it occurs, so that the copy is about the same keys.</summary>
    private T Vary<T>(T copy, WorkloadRandom vary)
        where T : IMessage
    {
        var parts = PartsOf(copy).ToList();
        List<FieldDescriptor> fields =
        [
            .. parts.Select(static part => part.Descriptor).Distinct()
                .SelectMany(static type => type.Fields.InFieldNumberOrder())
                .Where(static field => !field.IsRepeated && field.FieldType != FieldType.Message),
        ];
        var varied = fields.Count > 0 ? vary.OneOf("varied field", fields) : null;
        var value = varied is not null && vary.Chance("sets it", 75) ? DrawValue(varied, DepthMax) : null;
        foreach (var part in parts.Where(part => part.Descriptor == varied?.ContainingType))
        {
            varied?.Accessor.Clear(part);
            if (value is not null)
            {
                varied?.Accessor.SetValue(part, value);
            }
        }

        return copy;
    }

    /// <summary>Most ranges begin before they end, or half of them would be empty.</summary>
    private void OrderRange(IMessage message)
    {
        var type = message.Descriptor;
        if ((type.FindFieldByName("key")?.Accessor, type.FindFieldByName("range_end")?.Accessor) is ({ } key, { } end)
            && (key.GetValue(message), end.GetValue(message)) is (ByteString first, ByteString { Length: > 1 } last)
            && first.Span.SequenceCompareTo(last.Span) > 0 && draw.Chance("ordered", 80))
        {
            key.SetValue(message, last);
            end.SetValue(message, first);
        }
    }

    private bool IsOdd() => draw.Chance("odd", _odd);

    /// <summary>A key, a name, and the fields of small messages are what a request is about.</summary>
    private int ShareOf(FieldDescriptor field) =>
        field.Name is "key" or "name" or "role" || field.ContainingType.Fields.InFieldNumberOrder().Count <= 2
            ? 100 - _odd
        : _shares.TryGetValue(field, out var share) ? share
        : _shares[field] = draw.OneOf($"{field.FullName} share", Shares)
            + (field.FieldType == FieldType.Bytes ? 30 : 0);

    private int DrawCount(FieldDescriptor field, int depth) =>
        depth >= DepthMax - 1 ? 0
        : depth == 0 && IsOdd() && IsOdd() ? 127 + draw.Below("many", 3)
        : draw.Below(field.FullName, depth == 0 ? 5 : 3);

    private object DrawValue(FieldDescriptor field, int depth) => field.FieldType switch
    {
        FieldType.Bool => true,
        FieldType.Int64 => DrawNumber(),
        FieldType.UInt64 => unchecked((ulong)DrawNumber()),
        FieldType.Bytes => DrawBytes(),
        FieldType.String => draw.OneOf("text", Texts),
        FieldType.Enum => Enum.ToObject(
            field.EnumType.ClrType, IsOdd() ? 7 : draw.OneOf("constant", [.. field.EnumType.Values]).Number),
        FieldType.Message => Draw(field.MessageType, depth + 1),
        _ => throw new NotSupportedException($"No {field.FieldType} can be generated, which {field.FullName} needs."),
    };

    private long DrawNumber() => IsOdd() ? draw.OneOf("odd number", OddNumbers)
        : draw.Chance("near revision", 50) ? Math.Max(0, revision() + 2 - draw.Below("back", 8))
        : draw.OneOf("small number", SmallNumbers);

    /// <summary>Keys, their ends and values are alike, so that values are often equal.</summary>
    private ByteString DrawBytes() => draw.Below("bytes", 20) switch
    {
        < 15 => ByteString.CopyFromUtf8($"k{draw.Below("key", _keys)}"),
        < 18 => ByteString.CopyFrom(0),
        18 => ModelMapping.ToApi(EdgeCaseKeys.KeyOf(-1 - draw.Below("odd key", EdgeCaseKeys.Count))),
        _ => ByteString.CopyFromUtf8("k1".PadRight(100 << draw.Below("length", 4), '.')),
    };
}
