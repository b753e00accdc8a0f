using System.Text;
using Vigil.Client;
using Vigil.Sim.Harness.Checks.Oracle;

namespace Vigil.Sim.Harness.Checks.Probes;

/// <summary>
/// Checks the client library's key selectors against their expected contents, key by key. Also checks that one
/// selector covers another, which decides whether watches are shared, exactly when it contains all of the other's
/// keys.
/// </summary>
internal sealed class SelectorProbe(Action<Law, string> fail)
{
    private static readonly byte[][] Starts =
        [[0], [0x61], [0x61, 0], [0x61, 0x62], [0x61, 0xff], [0x62], [0xfe, 0xff], [0xff], [0xff, 0xff]];

    private static readonly string[] Texts = ["a", "ab", "b"];

    /// <summary>Checks all selectors.</summary>
    public void Check()
    {
        // Created anew each time, because their creation is what is tested.
        var sets = All().ToList();
        var keys = sets.SelectMany(static set => new[] { set.Set.Key, set.Set.RangeEnd })
            .Where(static key => key.Length > 0)
            .Distinct()
            .ToList();
        foreach (var (set, has) in sets)
        {
            var wrong = keys.Find(key => set.Contains(key) != has(key.ToByteArray()));
            if (wrong is not null)
            {
                fail(Law.Filtered, $"For the client {Hex(wrong.Span)} is wrongly in or out of {Word(set)}.");
            }
        }

        // The selectors start and end at common keys, so comparing their boundaries decides whether one covers the
        // other.
        foreach (var (one, other) in sets.SelectMany(one => sets.Select(other => (one.Set, other.Set))))
        {
            var hasAll = keys.Where(other.Contains).All(one.Contains);
            if (one.Covers(other) && !hasAll)
            {
                fail(Law.Shares, $"To the client {Word(one)} covers {Word(other)}, which has keys beside it.");
            }
            else if (hasAll && !one.Covers(other) && !one.RangeEnd.IsEmpty)
            {
                fail(Law.Shares, $"To the client {Word(one)} does not cover {Word(other)}, all of whose keys it has.");
            }
        }
    }

    /// <summary>Every way to create a selector, with its expected contents.</summary>
    private static IEnumerable<(KeySelector Set, Func<byte[], bool> Has)> All()
    {
        yield return (KeySelector.All, static _ => true);
        yield return (KeySelector.From(""), static _ => true);
        yield return (KeySelector.Prefix(""), static _ => true);
        yield return (KeySelector.Between("a", "ab"), static key => !IsBelow(key, "a"u8) && IsBelow(key, "ab"u8));
        foreach (var text in Texts)
        {
            var bytes = Encoding.UTF8.GetBytes(text);
            yield return (KeySelector.From(text), key => !IsBelow(key, bytes));
            yield return (KeySelector.Prefix(text), key => key.AsSpan().StartsWith(bytes));
            yield return (KeySelector.Exactly(text), key => key.AsSpan().SequenceEqual(bytes));
            yield return (text, key => key.AsSpan().SequenceEqual(bytes));
        }

        foreach (var start in Starts)
        {
            yield return (KeySelector.Prefix(start), key => key.AsSpan().StartsWith(start));
            yield return (KeySelector.Exactly(start), key => key.AsSpan().SequenceEqual(start));
        }
    }

    private static bool IsBelow(byte[] key, ReadOnlySpan<byte> other) => key.AsSpan().SequenceCompareTo(other) < 0;

    private static string Word(KeySelector set) => $"[{Hex(set.Key.Span)}, {Hex(set.RangeEnd.Span)})";

    private static string Hex(ReadOnlySpan<byte> bytes) => Convert.ToHexStringLower(bytes);
}
