using Vigil.Sim.Engine;
using Vigil.Sim.Strategies;
using Vigil.Sim.Suites;

namespace Vigil.Sim.Sweeps;

/// <summary>A seed that says what it belongs to, such as <c>0x2a:suite=Server:strategy=Pct3</c>.</summary>
/// <remarks>
/// The same number means another execution in each suite, strategy and test. Each qualifier is an option of
/// <c>replay</c> without its dashes, the name of a test, or an environment variable of that test.
/// </remarks>
/// <param name="Number">The number, as text.</param>
/// <param name="Qualifiers">Each as NAME=value, or as a name alone.</param>
internal sealed record QualifiedSeed(string Number, IReadOnlyList<string> Qualifiers)
{
    /// <summary>The name of the qualifier that has the full name of a test.</summary>
    public const string Test = "test";

    /// <summary>Separates the cluster sizes. A space or a comma would need quotes in some shells.</summary>
    public const char ListSeparator = '+';

    private const char Separator = ':';

    /// <summary>Splits a seed as a report prints it. A plain number has no qualifiers.</summary>
    public static QualifiedSeed Parse(string text)
    {
        var parts = text.Split(Separator, StringSplitOptions.TrimEntries);
        return new QualifiedSeed(parts[0], parts[1..]);
    }

    /// <summary>Creates the seed of an execution of a suite.</summary>
    /// <param name="setup">What was searched.</param>
    /// <param name="strategy">The strategy of the search.</param>
    /// <param name="seed">The seed of the execution.</param>
    /// <param name="first">The first seed of the search.</param>
    public static QualifiedSeed Of(Setup setup, Strategy strategy, ulong seed, ulong first) => Of(
        seed,
        [
            $"suite={setup.Suite}",
            $"scope={setup.Scope}",
            $"members={string.Join(ListSeparator, setup.Members)}",
            setup.IsSlow ? "slowly" : "",
            strategy == Strategy.Random ? "" : $"strategy={strategy}",
            first == seed || Searches.IsIndependent(strategy) ? "" : $"from={Seeds.Format(first)}",
            $"mutant={setup.Mutant.Name}",
        ]);

    /// <summary>Creates the seed of a test of this repository.</summary>
    /// <param name="test">The full name of the test.</param>
    /// <param name="seed">The first seed of the test.</param>
    /// <param name="mutant">The seeded bug; empty for none.</param>
    /// <param name="variables">The other variables that change what the test runs, each as NAME=value.</param>
    public static QualifiedSeed OfTest(string test, ulong seed, string mutant, IEnumerable<string> variables) =>
        Of(seed, [$"{Test}={test}", .. variables, $"mutant={mutant}"]);

    /// <summary>Returns the seed with the command that replays it.</summary>
    /// <param name="program">The command that runs the simulator.</param>
    public FailureSeed For(string program) => new(ToString(), $"{program} replay --seed {Shell.Quote(ToString())}");

    /// <inheritdoc/>
    public override string ToString() => string.Join(Separator, [Number, .. Qualifiers]);

    private static QualifiedSeed Of(ulong seed, IEnumerable<string> qualifiers) =>
        new(Seeds.Format(seed), [.. qualifiers.Where(static one => one.Length > 0 && !one.EndsWith('='))]);
}
