using System.CommandLine;
using System.Globalization;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary><c>sim merge</c>: merges the results of the parts that <c>sim sweep</c> wrote.</summary>
internal static class MergeCommand
{
    private static readonly Argument<string> FolderArgument = new("folder")
    {
        Description = "The folder that contains the results of the sweep's shards.",
    };

    private static readonly Option<string> Out = new("--out", "-o")
    {
        Description = "Also write the merged result to this file as JSON.",
        HelpName = "file",
    };

    private static readonly Option<Form> As = new("--write-out", "-w")
    {
        Description = "The output format: simple (the default) for tables, or json.",
        HelpName = "format",
    };

    private static readonly Option<bool> Partial = new("--partial")
    {
        Description = "Merge even if shards are missing or unfinished.",
    };

    /// <summary>The output format.</summary>
    private enum Form
    {
        Simple,
        Json,
    }

    public static Command Create()
    {
        var command = new Command(
            "merge",
            "Merges the results of the shards of a sweep. Exits with code 1 if a property was violated.")
        {
            FolderArgument, Out, As, Partial,
        };
        command.SetAction(parsed =>
        {
            var folder = parsed.GetRequiredValue(FolderArgument);
            try
            {
                return Run(folder, parsed.GetValue(Out), parsed.GetValue(As), parsed.GetValue(Partial));
            }
            catch (SweepFormatException failure)
            {
                return SearchOptions.ReportError(failure.Message);
            }
            catch (SweepMergeException failure)
            {
                return SearchOptions.ReportError($"{folder} can't be merged. {failure.Message}");
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
            {
                return SearchOptions.ReportError($"{folder} can't be merged: {failure.Message}");
            }
        });
        return command;
    }

    private static int Run(string path, string? target, Form form, bool isPartialAllowed)
    {
        if (target is not null && File.Exists(target) && !SweepFile.IsMerged(File.ReadAllBytes(target)))
        {
            return SearchOptions.ReportError(
                $"--out: {target} exists and is not a merged sweep; it was left unchanged.");
        }

        var folder = new SweepFolder(path);
        var merge = new SweepMerge(isPartialAllowed);
        foreach (var shard in merge.Order(folder.Shards()))
        {
            merge.Add(folder.Load(shard) ?? throw new IOException($"{shard.FileName} has gone"));
        }

        var plan = merge.Plan ?? throw new InvalidOperationException("No shard was merged.");
        var answer = merge.Answer;
        if (target is not null)
        {
            SweepFolder.Write(target, SweepFile.WriteMerged(plan, answer));
        }

        if (answer.Counts.Executions < plan.Executions)
        {
            Console.Error.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"Partial: {answer.Counts.Executions:n0} of {plan.Executions:n0} executions."));
        }

        if (form == Form.Json)
        {
            using var output = Console.OpenStandardOutput();
            output.Write(SweepFile.WriteMerged(plan, answer));
        }
        else
        {
            SweepTables.Print(answer, plan, path);
        }

        return answer.BrokenCount > 0 ? ExitCodes.Broken : ExitCodes.Held;
    }
}
