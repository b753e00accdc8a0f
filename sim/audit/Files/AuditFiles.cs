using Vigil.Sim.Harness;

namespace Vigil.Sim.Audit;

/// <summary>Stores the findings of an audit. It never overwrites existing files.</summary>
internal sealed class AuditFiles
{
    private readonly string _directory;

    /// <summary>Uses a directory that is empty or does not exist yet.</summary>
    /// <exception cref="AuditException">The directory is not empty or can't be created.</exception>
    public AuditFiles(string directory)
    {
        _directory = directory;
        try
        {
            if (Directory.Exists(directory) && Directory.EnumerateFileSystemEntries(directory).Any())
            {
                throw new AuditException(
                    $"{directory} is not empty, and files are not overwritten. Empty the directory, "
                    + $"or specify another directory with --out.");
            }

            Directory.CreateDirectory(directory);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new AuditException(
                $"{directory} can't be created: {failure.Message}. Specify another directory with --out.", failure);
        }
    }

    /// <summary>Saves a round: its story, its history, a readable description, and the members' logs.</summary>
    /// <returns>The path of the story.</returns>
    public async Task<string> KeepAsync(string name, RoundResult result, string foundOn)
    {
        var path = await KeepAsync(name, result.Story with { Law = result.Law, FoundOn = foundOn });
        await HistoryFile.WriteAsync(
            Path.Combine(_directory, name + ".history.json"), result.History, result.HasFreshWatches);
        string[] lines =
        [
            .. result.Violations.Select(violation => violation.ToString()), .. result.Complaints,
            .. result.Notes.Select(note => $"Note: {note}"), "",
            .. HistoryTrace.Lines(result.History, result.Violations).Select(line => line.Text),
        ];
        await File.WriteAllLinesAsync(Path.Combine(_directory, name + ".txt"), lines);
        foreach (var (log, text) in result.Logs)
        {
            await File.WriteAllTextAsync(Path.Combine(_directory, $"{name}.{log}"), text);
        }

        return path;
    }

    /// <summary>Saves a story.</summary>
    /// <returns>Its path.</returns>
    public async Task<string> KeepAsync(string name, AuditPlan story)
    {
        var path = Path.Combine(_directory, name + ".story.json");
        await File.WriteAllTextAsync(path, StoryFile.Write(story));
        return path;
    }
}
