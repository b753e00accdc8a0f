using FsCheck;
using FsCheck.Fluent;
using Vigil.Sim.Concurrency.Results;

namespace Vigil.Sim.Concurrency;

/// <summary>A generated parameter of an operation.</summary>
/// <param name="generator">Identifies the generator.</param>
/// <param name="generate">Generates the value for a seed.</param>
internal sealed class Parameter(object generator, Func<int, object?> generate)
{
    /// <summary>FsCheck's size. Small values make calls use the same keys.</summary>
    private const int Size = 3;

    /// <summary>The number of values among which shrinking looks for a simpler argument.</summary>
    private const int Samples = 16;

    private const int MaxSimpler = 2;

    /// <summary>Identifies the generator.</summary>
    public object Generator => generator;

    private List<Argument> Simplest => field ??=
    [
        .. Enumerable.Range(1, Samples).Select(seed => new Argument(this, seed))
            .DistinctBy(static argument => argument.Text).Order(Comparer<Argument>.Create(Compare)).Take(MaxSimpler),
    ];

    /// <summary>Creates a parameter.</summary>
    public static Parameter Of<T>(Gen<T> generator)
    {
        ArgumentNullException.ThrowIfNull(generator);
        return new Parameter(generator, seed => Sample(generator, seed));
    }

    /// <summary>Generates the value for a seed.</summary>
    public static T Sample<T>(Gen<T> generator, int seed) =>
        generator.Sample(1, new Rnd(unchecked((ulong)seed)), Size)[0];

    /// <summary>Generates the value for a seed.</summary>
    public object? Generate(int seed) => generate(seed);

    /// <summary>Returns simpler arguments. They come from the generator, so they satisfy its constraints.</summary>
    public IEnumerable<Argument> SimplerThan(Argument argument) =>
        Simplest.Where(candidate => Compare(candidate, argument) < 0);

    private static int Compare(Argument first, Argument second) => first.Text.Length == second.Text.Length
        ? string.CompareOrdinal(first.Text, second.Text)
        : first.Text.Length - second.Text.Length;
}

/// <summary>A generated argument of a call.</summary>
/// <param name="parameter">Its parameter.</param>
/// <param name="seed">The seed of its value.</param>
internal sealed class Argument(Parameter parameter, int seed)
{
    private object? _value;

    /// <summary>Its parameter.</summary>
    public Parameter Parameter => parameter;

    /// <summary>Its value as text.</summary>
    public string Text => field ??= CallResult.Format(NewValue());

    /// <summary>Returns its value. A mutable value is generated again, because a call may have changed it.</summary>
    public object? NewValue() => _value is IConvertible ? _value : _value = parameter.Generate(seed);
}
