using System.Text;
using FsCheck;
using FsCheck.Fluent;
using FsCheck.Xunit;
using Google.Protobuf;
using Vigil.Client;
using Xunit;

namespace Vigil.Tests.Impl.Client;

/// <summary>What key selectors contain, and which cover which: that decides whether watches are shared.</summary>
public sealed class KeySelectorTests
{
    private static readonly string[] Texts = ["a", "ab", "b"];

    private static readonly byte[][] Starts =
        [[0], [0x61], [0x61, 0], [0x61, 0x62], [0x61, 0xff], [0x62], [0xfe, 0xff], [0xff], [0xff, 0xff]];

    /// <summary>Every way to create a selector, with its expected contents.</summary>
    private static readonly (KeySelector Set, Func<byte[], bool> Has)[] Selectors =
    [
        (KeySelector.All, _ => true),
        (KeySelector.From(""), _ => true),
        (KeySelector.Prefix(""), _ => true),
        (KeySelector.Between("a", "ab"), key => !IsBelow(key, "a") && IsBelow(key, "ab")),
        .. Texts.Select(text => Expect(KeySelector.From(text), key => !IsBelow(key, text))),
        .. Texts.Select(text => Expect(KeySelector.Prefix(text), key => key.StartsWith(Encoding.UTF8.GetBytes(text)))),
        .. Texts.Select(text => Expect(KeySelector.Exactly(text), key => Encoding.UTF8.GetString(key) == text)),
        .. Texts.Select(text => Expect(text, key => Encoding.UTF8.GetString(key) == text)),
        .. Starts.Select(start => Expect(KeySelector.Prefix(start), key => key.StartsWith(start))),
        .. Starts.Select(start => Expect(KeySelector.Exactly(start), key => key.SequenceEqual(start))),
    ];

    /// <summary>The keys at which selectors start and end, which decide whether one covers another.</summary>
    private static readonly ByteString[] Bounds =
        [.. Selectors.SelectMany(one => new[] { one.Set.Key, one.Set.RangeEnd }).Where(key => !key.IsEmpty).Distinct()];

    [Property(Replay = "1,1")]
    public Property A_selector_contains_exactly_its_keys() => Prop.ForAll(
        Gen.Elements(Bounds.SelectMany(key => key).Distinct()).ArrayOf().Resize(3).ToArbitrary(),
        tail => Bounds.SelectMany(key => new[] { key.ToByteArray(), [.. key, .. tail] })
            .All(key => Selectors.All(one => one.Set.Contains(ByteString.CopyFrom(key)) == one.Has(key))));

    [Fact]
    public void A_range_covers_a_selector_exactly_when_it_has_all_its_keys()
    {
        foreach (var (one, other) in Selectors.SelectMany(one => Selectors.Select(other => (one.Set, other.Set))))
        {
            // A single key need not cover a range that has no other key.
            var hasAll = Bounds.Where(other.Contains).All(one.Contains);
            Assert.True(one.Covers(other) == hasAll || (hasAll && one.RangeEnd.IsEmpty), $"{Hex(one)}, {Hex(other)}");
        }
    }

    private static (KeySelector, Func<byte[], bool>) Expect(KeySelector set, Func<byte[], bool> has) => (set, has);

    private static bool IsBelow(byte[] key, string other) => key.SequenceCompareTo(Encoding.UTF8.GetBytes(other)) < 0;

    private static string Hex(KeySelector set) =>
        $"[{Convert.ToHexString(set.Key.Span)}, {Convert.ToHexString(set.RangeEnd.Span)})";
}
