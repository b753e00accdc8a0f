using System.Xml;
using System.Xml.Linq;
using Vigil.Sim.Control;

namespace Vigil.Sim.RaceFinder;

/// <summary>The parts of a .runsettings file that tests see.</summary>
/// <param name="Variables">The environment variables.</param>
/// <param name="Parameters">The parameters of the run.</param>
internal sealed record RunSettings(Dictionary<string, string> Variables, Dictionary<string, string> Parameters)
{
    /// <summary>The expression that selects the tests to run; empty for all tests.</summary>
    public string Filter { get; init; } = "";

    /// <summary>The names of the elements that have no effect on a search.</summary>
    public IReadOnlyList<string> Ignored { get; init; } = [];

    /// <summary>Reads a file.</summary>
    /// <param name="path">Its path; null for none.</param>
    /// <exception cref="ControlledTestException">It can't be read.</exception>
    public static RunSettings Read(string? path)
    {
        var settings = new RunSettings([], []);
        try
        {
            var root = path is null ? new XElement("none") : XElement.Load(path);
            foreach (var variable in root.Elements("RunConfiguration").Elements("EnvironmentVariables").Elements())
            {
                settings.Variables[variable.Name.LocalName] = variable.Value;
            }

            foreach (var parameter in root.Elements("TestRunParameters").Elements("Parameter"))
            {
                settings.Parameters[$"{parameter.Attribute("name")?.Value}"] = $"{parameter.Attribute("value")?.Value}";
            }

            var configuration = root.Elements("RunConfiguration");
            return settings with
            {
                Filter = configuration.Elements("TestCaseFilter").LastOrDefault()?.Value.Trim() ?? "",
                Ignored =
                [
                    .. root.Elements().Concat(configuration.Elements()).Select(static element => element.Name.LocalName)
                        .Except(["RunConfiguration", "TestRunParameters", "EnvironmentVariables", "TestCaseFilter"]),
                ],
            };
        }
        catch (Exception failure) when (failure is XmlException or IOException or UnauthorizedAccessException)
        {
            throw new ControlledTestException($"The run settings in {path} can't be read: {failure.Message}");
        }
    }
}
