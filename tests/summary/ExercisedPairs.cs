using System.Globalization;
using System.Text.RegularExpressions;

namespace Vigil.Tests.Summary;

/// <summary>The pairs of features in a property test. They reach the summary as a line in its output.</summary>
/// <param name="Reached">The number of pairs that some execution has exercised.</param>
/// <param name="Possible">The number of possible pairs.</param>
/// <param name="MinExecutions">The number of executions that have exercised the rarest of the reached pairs.</param>
internal sealed partial record ExercisedPairs(long Reached, long Possible, long MinExecutions)
{
    /// <summary>Summarizes the number of executions of each possible pair.</summary>
    public static ExercisedPairs Of(IReadOnlyCollection<int> executions)
    {
        var reached = executions.Where(static count => count > 0).ToList();
        return new(reached.Count, executions.Count, reached.DefaultIfEmpty().Min());
    }

    /// <summary>Finds the line in the output of a test; null if there is none.</summary>
    public static ExercisedPairs? Find(string output) => Line().Match(output) is { Success: true, Groups: var numbers }
        ? new(CheckedWork.Read(numbers[1]), CheckedWork.Read(numbers[2]), CheckedWork.Read(numbers[3]))
        : null;

    /// <inheritdoc/>
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"Pairs of features: {Reached} of {Possible}, each in at least {MinExecutions} of a property's executions.");

    [GeneratedRegex(@"Pairs of features: (\d+) of (\d+), each in at least (\d+) ")]
    private static partial Regex Line();
}
