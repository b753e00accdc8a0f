using System.Text.RegularExpressions;

namespace Vigil.Sim.Cli;

/// <summary>Writes the commands by which GitHub Actions shows a verdict beside the code.</summary>
internal static partial class Annotations
{
    /// <summary>The annotation of a verdict; empty for one that needs no attention.</summary>
    /// <param name="verdict">The verdict.</param>
    /// <param name="root">The folder of the repository, to which GitHub wants paths to be relative.</param>
    public static string Of(TestVerdict verdict, string root)
    {
        var level = verdict.Outcome switch
        {
            Outcome.Broken or Outcome.Race or Outcome.Unchecked or Outcome.Unfinished => "error",
            Outcome.NotSearched or Outcome.Incomplete => "warning",
            _ => null,
        };
        var place = Frame().Matches(verdict.Result.Failure?.Found.StackTrace ?? "")
            .Select(frame => (File: Path.GetRelativePath(root, frame.Groups[1].Value), Line: frame.Groups[2].Value))
            .Where(static one => !one.File.StartsWith("..", StringComparison.Ordinal))
            .Select(static one => $"file={Property(one.File.Replace('\\', '/'))},line={one.Line},").FirstOrDefault();
        var text = verdict.Result.Failure?.Text ?? verdict.Message ?? "";
        return level is null ? "" : $"::{level} {place}title={Property(verdict.Result.Test)}::{Data(text.TrimEnd())}\n";
    }

    private static string Data(string text) => text.Replace("%", "%25", StringComparison.Ordinal)
        .Replace("\r", "%0D", StringComparison.Ordinal).Replace("\n", "%0A", StringComparison.Ordinal);

    private static string Property(string text) =>
        Data(text).Replace(":", "%3A", StringComparison.Ordinal).Replace(",", "%2C", StringComparison.Ordinal);

    [GeneratedRegex(@"^ +at .*? in (/.+):line (\d+)$", RegexOptions.Multiline)]
    private static partial Regex Frame();
}
