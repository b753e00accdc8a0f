using System.Globalization;
using System.Reflection;
using System.Runtime.Loader;
using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// Tells what a step has used: its database commands, its calls of caches, and the values of those fields at which any
/// thread has been paused, as <c>_total → 0</c> for a read and <c>_total = 1</c> for a write.
/// </summary>
internal sealed class StepUses
{
    /// <summary>What stands between the text of a step and its uses.</summary>
    public const string Separator = "; ";

    private const int MaxKept = 200;
    private const int MaxTold = 4;
    private const int MaxTextLength = 30;

    private readonly HashSet<string> _paused = new(StringComparer.Ordinal);
    private readonly List<(string? Field, string Text)> _uses = [];
    private (object? Owner, SharedUse Use)? _last;

    /// <summary>Called when a thread is paused at a use.</summary>
    public void Pausing(SharedUse use) => _paused.Add(use.What);

    /// <summary>Called before a use. Its value is read later, when the code has written it.</summary>
    public void Add(object? owner, SharedUse use, string what)
    {
        ReadLast();
        if (use.IsCommand || (use.What == ThreadSafeCalls.Cache && use.IsOwn))
        {
            Keep(null, what);
        }
        else if (use is { Field: not null, Kind: not UseKind.Atomic } && (use.IsOwn || _paused.Contains(use.What)))
        {
            _last = (owner, use);
        }
    }

    /// <summary>Returns the last uses of the step that has ended; empty for none.</summary>
    public string Take()
    {
        ReadLast();
        var told = _uses.FindAll(one => one.Field is null || _paused.Contains(one.Field)).ConvertAll(one => one.Text);
        _uses.Clear();
        return told.Count == 0 ? ""
            : Separator + (told.Count > MaxTold ? "…, " : "") + string.Join(", ", told.TakeLast(MaxTold));
    }

    /// <summary>Finds the field of a use; null if it is unknown.</summary>
    private static FieldInfo? FieldOf(object? owner, (string Class, string Name) names)
    {
        const BindingFlags Any =
            BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;
        var tests = ControlledThreads.TestMethod?.Module.Assembly ?? typeof(object).Assembly;
        var type = owner as Type ?? owner?.GetType()
            ?? AssemblyLoadContext.GetLoadContext(tests)
            ?.Assemblies.Select(one => one.GetType(names.Class)).FirstOrDefault(static one => one is not null);
        for (; type is { ContainsGenericParameters: false }; type = type.BaseType)
        {
            if (type.GetField(names.Name, Any) is { } field)
            {
                return field;
            }
        }

        return null;
    }

    /// <summary>Calls no code of the test.</summary>
    private static string Describe(object? value) => value switch
    {
        null => "null",
        bool isTrue => isTrue ? "true" : "false",
        string text => $"\"{string.Concat(text.ReplaceLineEndings(" ").EnumerateRunes().Take(MaxTextLength))}"
            + (text.Length > MaxTextLength ? "…\"" : "\""),
        _ when value is Enum or decimal or TimeSpan || value.GetType().IsPrimitive =>
            string.Create(CultureInfo.InvariantCulture, $"{value}"),
        _ when CodeNames.IsFSharpClosure(value.GetType()) => "a function",
        _ => LibraryTypes.InstanceName(value.GetType().Name),
    };

    private void Keep(string? field, string text)
    {
        if (_uses.Count == MaxKept)
        {
            _uses.RemoveAt(0);
        }

        _uses.Add((field, text));
    }

    private void ReadLast()
    {
        if (_last is (var owner, { Field: { } names } use) && FieldOf(owner, names) is { } field)
        {
            var name = use.Name[(use.Name.LastIndexOf('.') + 1)..].Split('@')[0];
            Keep(use.What, $"{name} {(use.MayWrite ? '=' : '→')} {Describe(field.GetValue(owner))}");
        }

        _last = null;
    }
}
