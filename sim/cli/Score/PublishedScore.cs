using System.Globalization;

namespace Vigil.Sim.Cli;

/// <summary>The published mutation score, which samples are compared with.</summary>
/// <param name="Killed">The number of detected mutants.</param>
/// <param name="Reached">The number of mutants that were reached and are not equivalent; at least 1.</param>
internal sealed record PublishedScore(int Killed, int Reached)
{
    /// <summary>The path relative to the repository root.</summary>
    public const string FileName = "sim/mutants/compiler/published.txt";

    /// <summary>
    /// The number of standard deviations below the mean that one sample in a thousand reaches by chance.
    /// </summary>
    private const double Deviations = 3.09;

    /// <summary>Reads the published score.</summary>
    /// <exception cref="InvalidDataException">
    /// There is no line of the form <c>killed reached</c>; the message says where it is expected.
    /// </exception>
    public static PublishedScore Read(string root)
    {
        var file = Path.Combine(root, FileName);
        var line = File.Exists(file) ? File.ReadLines(file).FirstOrDefault(line => !line.StartsWith('#')) : null;
        var numbers = (line ?? "").Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(part => int.TryParse(part, CultureInfo.InvariantCulture, out var number) ? number : -1).ToArray();
        return numbers is [>= 0 and var killed, >= 1 and var reached] && killed <= reached
            ? new PublishedScore(killed, reached)
            : throw new InvalidDataException($"{file} has no line `killed reached`.");
    }

    /// <summary>
    /// The minimum number of detections expected in a sample. Fewer occur by chance only once in a thousand samples,
    /// given the variance of both the sample and the published score.
    /// </summary>
    /// <param name="reached">The number of mutants in the sample that were reached and are not equivalent.</param>
    public int LeastOf(int reached)
    {
        var share = (double)Killed / Reached;
        var deviation = Math.Sqrt(share * (1 - share) * reached * (1 + ((double)reached / Reached)));
        return Math.Max(0, (int)Math.Ceiling((share * reached) - (Deviations * deviation)));
    }
}
