using System.Globalization;
using Vigil.Sim.Engine;
using Vigil.Sim.Suites;

namespace Vigil.Sim.Sweeps;

/// <summary>Other answers for some consecutive choices of one site.</summary>
/// <param name="Site">The site; with a dot at its end, all sites that begin with it; or <see cref="Some"/>.</param>
/// <param name="From">The index of the first one among the choices of that site.</param>
/// <param name="Count">Their number; 0 for all that follow.</param>
/// <param name="Seed">The seed of the answers, or <see cref="Lowest"/>; if negative, the answer from the end.</param>
internal sealed record Edit(string Site, int From, int Count, int Seed)
{
    /// <summary>In place of a site: a third of all sites, which the seed picks.</summary>
    public const string Some = "*";

    /// <summary>The simplest answer: what has a chance does not happen.</summary>
    public const int Lowest = 0;

    /// <summary>The last answer: what has a chance happens.</summary>
    public const int Highest = -1;

    /// <summary>Whether it is about a site.</summary>
    public bool Concerns(string site) =>
        Site == Some ? RandomWalk.At(HashOf(site, (ulong)Seed), 0, 3) == 0
        : Site.EndsWith('.') ? site.StartsWith(Site, StringComparison.Ordinal)
        : site == Site;

    /// <summary>A hash of the name of a site that is the same in every process.</summary>
    public static ulong HashOf(string site, ulong seed) =>
        site.Aggregate(seed, static (hash, letter) => StepId.Mix(hash, letter));

    /// <summary>Whether it decides the choice with an index.</summary>
    public bool Covers(int index) => index >= From && (Count == 0 || index - From < Count);

    /// <inheritdoc/>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Site}:{From}:{Count}:{Seed}");
}

/// <summary>What decides an execution of the guided search.</summary>
/// <remarks>
/// Each site has a random stream of its own, so more or fewer choices at one site leave the others as they were. That
/// keeps most of an execution when it is varied, and most of a stored input when the code changes.
/// </remarks>
/// <param name="Suite">The suite that is run.</param>
/// <param name="Seed">The seed of all streams.</param>
/// <param name="Edits">The changes of the streams; a later one takes precedence.</param>
internal sealed record Input(Suite Suite, ulong Seed, IReadOnlyList<Edit> Edits)
{
    /// <summary>Reads a corpus: an input on each line. Empty lines and comments with # are left out.</summary>
    /// <exception cref="FormatException">A line is something else. The message names it.</exception>
    public static IReadOnlyList<Input> ParseAll(string text) =>
    [
        .. text.Split('\n', StringSplitOptions.TrimEntries).Index()
            .Where(static line => line.Item is [not '#', ..])
            .Select(static line => Parse(line.Item) ?? throw new FormatException(
                $"line {line.Index + 1} is not an input such as Server,0x2a,key:3:1:7")),
    ];

    /// <inheritdoc/>
    public override string ToString() =>
        string.Join(',', [$"{Suite}", $"0x{Seed:x}", .. Edits.Select(one => $"{one}")]);

    private static Input? Parse(string line)
    {
        var words = line.Split(',');
        Edit[] edits = [.. words.Skip(2).Select(ParseEdit).OfType<Edit>()];
        return edits.Length == words.Length - 2
            && SuiteCatalog.Find(words[0]) is { } suite
            && Seeds.TryParse(words[1], out var seed)
                ? new Input(suite, seed, edits)
                : null;
    }

    private static Edit? ParseEdit(string text) =>
        text.Split(':') is [var site, var from, var count, var seed]
        && (Number(from), Number(count), Number(seed)) is ({ } first, { } length, { } answers)
            ? new Edit(site, first, length, answers)
            : null;

    private static int? Number(string text) =>
        int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) ? number : null;
}
