using System.Globalization;
using System.Text.RegularExpressions;

namespace Vigil.Tests.Summary;

/// <summary>What a property test has checked. It reaches the summary as a line in the test's output.</summary>
/// <param name="Cases">The number of generated cases.</param>
/// <param name="Executions">The number of executions of those cases.</param>
/// <param name="Interleavings">The orders of steps that no earlier execution of the property had.</param>
/// <param name="UnderCoyote">The number of executions that Coyote has scheduled.</param>
internal sealed partial record CheckedWork(
    long Cases = 0, long Executions = 0, long Interleavings = 0, long UnderCoyote = 0)
{
    public static CheckedWork operator +(CheckedWork left, CheckedWork right) => new(
        left.Cases + right.Cases,
        left.Executions + right.Executions,
        left.Interleavings + right.Interleavings,
        left.UnderCoyote + right.UnderCoyote);

    /// <summary>Finds the line in the output of a test; null if there is none.</summary>
    public static CheckedWork? Find(string output) => Line().Match(output) is { Success: true, Groups: var numbers }
        ? new(Read(numbers[1]), Read(numbers[2]), Read(numbers[3]), Read(numbers[4]))
        : null;

    /// <summary>Reads a number that has thousands separators.</summary>
    public static long Read(Group number) =>
        long.Parse(number.ValueSpan, NumberStyles.AllowThousands, CultureInfo.InvariantCulture);

    /// <inheritdoc/>
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"Checked {Cases:n0} cases in {Executions:n0} executions, with {Interleavings:n0} new interleavings. "
            + $"Coyote scheduled {UnderCoyote:n0}.");

    [GeneratedRegex(
        @"Checked ([\d,]+) cases in ([\d,]+) executions, with ([\d,]+) new interleavings\. Coyote scheduled ([\d,]+)")]
    private static partial Regex Line();
}
