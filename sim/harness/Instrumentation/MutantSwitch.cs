using System.Reflection;
using Vigil.Seams;

namespace Vigil.Sim.Harness;

/// <summary>Accesses the switch of a build with mutants or deliberate bugs; other builds have none.</summary>
internal sealed class MutantSwitch
{
    private const string Name = "Vigil.Seams.MutantSwitch";

    private static readonly Lazy<MutantSwitch?> OfThisBuild = new(Create);

    private readonly FieldInfo _active;
    private readonly FieldInfo _reached;

#pragma warning disable RS0030 // The bug must follow its search to the threads that run it.
    private readonly AsyncLocal<int> _mine;

    private MutantSwitch(Type type)
    {
        (_active, _reached) = (FieldOf(type, "Active"), FieldOf(type, "Reached"));
        Names = (string[]?)FieldOf(type, "Names").GetValue(null) ?? [];
        var mine = FieldOf(type, "Mine");
        _mine = new AsyncLocal<int>(change => mine.SetValue(null, change.CurrentValue));
    }

    /// <summary>The names of the deliberate bugs of this build; the first has the number 1.</summary>
    public IReadOnlyList<string> Names { get; }

    /// <summary>The number of the active mutant; 0 for none. Only set it while nothing is running.</summary>
    public int Active
    {
        set => _active.SetValue(null, value);
    }

    /// <summary>Records by number which mutants were reached; null to disable recording.</summary>
    public bool[]? Reached
    {
        set => _reached.SetValue(null, value);
    }

    /// <summary>The switch of this build; null when it has none.</summary>
    public static MutantSwitch? Find() => OfThisBuild.Value;

    /// <summary>Switches a deliberate bug on in this execution context, until the result is disposed of.</summary>
    /// <exception cref="InvalidOperationException">This build does not have the bug.</exception>
    public IDisposable SwitchOn(string name)
    {
        var id = 1 + Names.ToList().IndexOf(name);
        if (id == 0)
        {
            throw new InvalidOperationException(
                $"This build does not have the seeded bug {name}: sim/mutants/patches/{name}.patch is missing or stale."
                + " Run `dotnet run --project sim/mutants/compiler -- refresh` for details.");
        }

        _mine.Value = id;
        return new Off(_mine);
    }

    private static MutantSwitch? Create() =>
        typeof(Invariant).Assembly.GetType(Name) is { } type ? new MutantSwitch(type) : null;

    private static FieldInfo FieldOf(Type type, string name) =>
        type.GetField(name) ?? throw new InvalidOperationException($"{type} has no field {name}.");

    private sealed class Off(AsyncLocal<int> mine) : IDisposable
    {
        public void Dispose() => mine.Value = 0;
    }
#pragma warning restore RS0030
}
