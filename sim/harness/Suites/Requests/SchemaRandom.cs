using System.Collections;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Vigil.Sim.Harness.Clusters.Clients;
using Vigil.Sim.Harness.Workloads;

namespace Vigil.Sim.Harness.Suites.Requests;

/// <summary>Draws messages from their schema: every field, with the usual and the odd values of its type.</summary>
/// <param name="draw">Makes the choices.</param>
/// <param name="revision">The current revision, around which numbers are drawn.</param>
internal sealed class SchemaRandom(WorkloadRandom draw, Func<long> revision)
{
    private const int DepthMax = 5;

    private static readonly int[] KeyCounts = [2, 4, 8, 24];
    private static readonly int[] Shares = [0, 10, 30, 70];
    private static readonly long[] SmallNumbers = [1, 2, 3, 3600];
    private static readonly long[] OddNumbers =
        [-1, -2, long.MinValue, int.MaxValue, (1L << 32) + 1, (1L << 53) + 1, 9_000_000_001, long.MaxValue];
    private static readonly string[] Texts = ["root", "a", "b", "http://a:2380", "http://b:2380", "3.5.0", "\u00e4\n"];

    private readonly int _keys = draw.OneOf("keys", KeyCounts);

    /// <summary>The percentage of odd values, which are mostly refused.</summary>
    private readonly int _odd = draw.Below("oddness", 5);

    /// <summary>How often each field is set in this execution. Leaving some out makes room for the others.</summary>
    private readonly Dictionary<FieldDescriptor, int> _shares = [];

    /// <summary>Draws a message of a type.</summary>
    public T Draw<T>()
        where T : IMessage, new() => (T)Draw(new T().Descriptor);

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

    /// <summary>A key, and the fields of small messages, are what a request is about.</summary>
    private int ShareOf(FieldDescriptor field) =>
        field.Name == "key" || field.ContainingType.Fields.InFieldNumberOrder().Count <= 2 ? 100 - _odd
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
        _ => throw new NotSupportedException($"No {field.FieldType} is drawn, which {field.FullName} needs."),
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
