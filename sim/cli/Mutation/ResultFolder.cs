using System.Text.Json;
using Vigil.Sim.Engine;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary>
/// The output directory of <c>etcd-bugs</c>: the results of all searches, the shrunk schedule and the page of each
/// bug, and an index page.
/// </summary>
/// <remarks>
/// Each result is appended to its exhibit's file immediately, so an interrupted run can be resumed, and several
/// processes can share a directory if they search for different exhibits.
/// </remarks>
internal sealed class ResultFolder(string path)
{
    public static readonly JsonSerializerOptions Json = new() { PropertyNamingPolicy = JsonNamingPolicy.CamelCase };

    /// <summary>The path of the index page.</summary>
    public string Index => Path.Combine(path, "index.html");

    /// <summary>The path of an exhibit's page, relative to the directory.</summary>
    public static string PageOf(string key) => $"pages/{key}.html";

    /// <summary>Creates the directory.</summary>
    /// <exception cref="IOException">The directory can't be created.</exception>
    public void Create()
    {
        Directory.CreateDirectory(Path.Combine(path, "results"));
        Directory.CreateDirectory(Path.Combine(path, "pages"));
        Directory.CreateDirectory(Path.Combine(path, "schedules"));
    }

    /// <summary>Reads the earlier results for an exhibit that have the same build and budget.</summary>
    /// <param name="key">The exhibit's key.</param>
    /// <param name="budget">The maximum number of executions of a search.</param>
    /// <exception cref="InvalidDataException">A line is not a valid result; the message names it.</exception>
    /// <exception cref="IOException">The file can't be read.</exception>
    public IReadOnlyList<Find> Read(string key, int budget)
    {
        var file = ResultsOf(key);
        if (!File.Exists(file))
        {
            return [];
        }

        var finds = new List<Find>();
        var lines = File.ReadAllLines(file);
        for (var i = 0; i < lines.Length; i++)
        {
            try
            {
                if (JsonSerializer.Deserialize<Line>(lines[i], Json) is { Find: { } find } line
                    && line.Build == Schedule.ThisBuild && find.Budget == budget)
                {
                    finds.Add(find);
                }
            }
            catch (JsonException) when (i == lines.Length - 1)
            {
                // The process was killed while writing this line. Drop it; the search is repeated.
                Termination.Shield(() => File.WriteAllLines(file, lines[..i]));
            }
            catch (JsonException e)
            {
                throw new InvalidDataException(
                    $"{file}:{i + 1} is not a search result: {e.Message} Delete the line, or the file.");
            }
        }

        return finds;
    }

    /// <summary>Appends a result.</summary>
    /// <exception cref="IOException">The file can't be written.</exception>
    public void Add(Find find) => Termination.Shield(() => File.AppendAllText(
        ResultsOf(find.Key), JsonSerializer.Serialize(new Line(Schedule.ThisBuild, find), Json) + "\n"));

    /// <summary>Writes an exhibit's shrunk schedule and page, replacing existing ones.</summary>
    /// <exception cref="IOException">A file can't be written.</exception>
    public void Write(string key, Schedule schedule)
    {
        Termination.WriteFile(ScheduleOf(key), schedule.Write());
        var page = Explanation.Of(
            schedule, FailureText.CommandFor(ScheduleOf(key), ThisProgram.Name), ranksCauses: true);
        Termination.WriteFile(Path.Combine(path, PageOf(key)), PageWriter.Write(page));
    }

    /// <summary>Whether an exhibit has a page.</summary>
    public bool HasPage(string key) => File.Exists(Path.Combine(path, PageOf(key)));

    private string ScheduleOf(string key) => Path.Combine(path, "schedules", $"{key}.schedule.json");

    private string ResultsOf(string key) => Path.Combine(path, "results", $"{key}.jsonl");

    private sealed record Line(string Build, Find? Find);
}
