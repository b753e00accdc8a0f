using System;
using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.IO;
using System.Linq;
using Microsoft.Build.Framework;
using Microsoft.Build.Utilities;

/// <summary>Computes the parts of the package version that follow the major and minor version.</summary>
/// <remarks>MSBuild compiles this task for .NET Standard 2.0. docs/guides/upgrading.md has the rules.</remarks>
public sealed class ComputeBuildNumber : Task
{
    /// <summary>The Unix time of 2020-01-01. A part of a version has 31 bits, which last until 2088.</summary>
    private const long Epoch = 1_577_836_800;

    /// <summary>The root folder of the sources.</summary>
    [Required]
    public string Root { get; set; } = "";

    /// <summary>The files and folders that packages are built from, relative to <see cref="Root"/>.</summary>
    [Required]
    public string[] Sources { get; set; } = [];

    /// <summary>One number for an unchanged commit; otherwise, two numbers with a period between them.</summary>
    [Output]
    public string BuildNumber { get; private set; } = "";

    /// <inheritdoc/>
    public override bool Execute()
    {
        if (TryGit("rev-list --first-parent --reverse --timestamp HEAD --", out var history)
            && TryGit($"status --porcelain --untracked-files=normal -- {string.Join(" ", Sources)}", out var changes))
        {
            var commit = CommitTime(history);
            BuildNumber = changes.Length == 0 ? $"{commit}" : $"{commit}.{LastChangeTime()}";
        }
        else
        {
            var lastChange = LastChangeTime();
            BuildNumber = $"{lastChange}.{lastChange}";
        }

        return true;
    }

    /// <summary>Each commit counts as later than its parent, because a rebase creates several in one second.</summary>
    private static long CommitTime(string[] history) => history
        .Select(line => long.Parse(line.Split(' ')[0], CultureInfo.InvariantCulture) - Epoch)
        .Aggregate(0L, (parent, commit) => Math.Max(parent + 1, commit));

    /// <summary>Includes folders, because their times show that a file was deleted or renamed.</summary>
    private long LastChangeTime()
    {
        var paths = Sources.Select(source => Path.Combine(Root, source)).ToList();
        var contents = paths.Where(Directory.Exists)
            .SelectMany(folder => Directory.EnumerateFileSystemEntries(folder, "*", SearchOption.AllDirectories));
        var latest = new DateTimeOffset(paths.Concat(contents).Max(File.GetLastWriteTimeUtc));
        return Math.Max(1, latest.ToUnixTimeSeconds() - Epoch);
    }

    private bool TryGit(string arguments, out string[] lines)
    {
        lines = [];

        // An archive can be inside the repository of another project. In a worktree, .git is a file.
        if (Directory.GetFileSystemEntries(Root, ".git").Length == 0)
        {
            return false;
        }

        try
        {
            using var git = Process.Start(new ProcessStartInfo("git", $"--no-optional-locks {arguments}")
            {
                WorkingDirectory = Root,
                UseShellExecute = false,
                CreateNoWindow = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            });
            var errors = git.StandardError.ReadToEndAsync();
            lines = git.StandardOutput.ReadToEnd().Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries);
            git.WaitForExit();
            if (git.ExitCode == 0)
            {
                return true;
            }

            ReportGitFailure(errors.Result);
        }
        catch (Win32Exception failure)
        {
            ReportGitFailure(failure.Message);
        }

        return false;
    }

    private void ReportGitFailure(string reason) => Log.LogMessage(
        MessageImportance.High, "The package version comes from file times, because git failed: {0}", reason);
}
