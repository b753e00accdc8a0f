using System.Text.RegularExpressions;
using Vigil.Sim.RaceFinder;

namespace Vigil.Sim.Cli;

/// <summary>
/// Reads the filters of <c>dotnet test</c>: conditions such as <c>Name~Cache</c> or <c>Category!=Slow</c>, joined by
/// <c>&amp;</c> and <c>|</c>, with parentheses.
/// </summary>
internal sealed partial class TestFilter
{
    private const int MaxDepth = 100;

    private readonly string _text;
    private readonly string _source;
    private int _place;
    private int _depth;

    private TestFilter(string text, string source) => (_text, _source) = (text, source);

    /// <summary>Returns the function that says whether a filter selects a test. An empty one selects all.</summary>
    /// <param name="text">The filter.</param>
    /// <param name="source">Where the filter was given, for error messages.</param>
    /// <exception cref="FormatException">The filter is invalid; the message says where.</exception>
    public static Func<ListedTest, bool> Parse(string text, string source = "--filter")
    {
        if (string.IsNullOrWhiteSpace(text))
        {
            return static _ => true;
        }

        var filter = new TestFilter(text, source);
        var selects = filter.ReadAny();
        return filter._place == text.Length ? selects : throw filter.Expected("& or |");
    }

    /// <summary>A test has its names both with and without its arguments, since frameworks differ in that.</summary>
    private static IEnumerable<string> ValuesOf(ListedTest test, string property)
    {
        var method = test.Name.Split('(')[0];
        var dot = method.LastIndexOf('.');
        return property.ToUpperInvariant() switch
        {
            "FULLYQUALIFIEDNAME" or "DISPLAYNAME" => [method, test.Name],
            "NAME" => [method[(dot + 1)..], test.Name[(dot + 1)..]],
            "CLASSNAME" => [method[..dot]],
            var trait => test.Traits
                .Where(one => one.Key.Equals(
                    trait == "TESTCATEGORY" ? "Category" : trait, StringComparison.OrdinalIgnoreCase))
                .Select(static one => one.Value),
        };
    }

    [GeneratedRegex(@"\G\s*(?:(?<property>[^\\()&|=!~]+?)\s*(?<operator>!?[=~]))?(?<value>(?:\\.|[^\\()&|=!~])+)")]
    private static partial Regex Condition();

    [GeneratedRegex(@"\\(.)")]
    private static partial Regex Escape();

    private Func<ListedTest, bool> ReadAny()
    {
        var parts = ReadList('|', () =>
        {
            var all = ReadList('&', ReadOne);
            return test => all.TrueForAll(part => part(test));
        });
        return test => parts.Exists(part => part(test));
    }

    private List<Func<ListedTest, bool>> ReadList(char separator, Func<Func<ListedTest, bool>> read)
    {
        List<Func<ListedTest, bool>> parts = [read()];
        while (Takes(separator))
        {
            parts.Add(read());
        }

        return parts;
    }

    private Func<ListedTest, bool> ReadOne()
    {
        if (Takes('('))
        {
            var inner = ++_depth <= MaxDepth ? ReadAny() : throw Expected($"a condition within {MaxDepth} parentheses");
            _depth--;
            return Takes(')') ? inner : throw Expected(")");
        }

        if (Condition().Match(_text, _place) is not { Success: true, Groups: var parts } condition)
        {
            throw Expected("a condition such as Name~Cache");
        }

        _place += condition.Length;
        var property = parts["property"].Success ? parts["property"].Value : "FullyQualifiedName";
        var (how, value) = (parts["operator"].Value, Escape().Replace(parts["value"].Value.Trim(), "$1"));
        return test => how.StartsWith('!') != ValuesOf(test, property).Any(one => how.EndsWith('=')
            ? one.Equals(value, StringComparison.OrdinalIgnoreCase)
            : one.Contains(value, StringComparison.OrdinalIgnoreCase));
    }

    private bool Takes(char sign)
    {
        _place = _text.Length - _text.AsSpan(_place).TrimStart().Length;
        var isNext = _place < _text.Length && _text[_place] == sign;
        _place += isNext ? 1 : 0;
        return isNext;
    }

    private FormatException Expected(string what) => new(
        $"{_source}: {what} is expected at character {_place + 1} of '{_text}'. In a name, write \\ before ()&|=!~.");
}
