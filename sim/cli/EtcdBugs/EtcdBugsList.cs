using System.Globalization;
using System.Text;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary>Formats the exhibits and their stories as Markdown.</summary>
internal static class EtcdBugsList
{
    private const int MaxColumns = 120;

    /// <summary>Formats all exhibits.</summary>
    public static string Write()
    {
        var text = new StringBuilder();
        foreach (var name in KnownEtcdBugs.Groups)
        {
            text.AppendLine(CultureInfo.InvariantCulture, $"### {name}");
            text.AppendLine();
            foreach (var exhibit in KnownEtcdBugs.In(name))
            {
                Append(text, Describe(exhibit));
            }
        }

        text.AppendLine("### Not included");
        text.AppendLine();
        foreach (var impossible in Impossible.All)
        {
            Append(text, $"**{impossible.Key}: {impossible.Title}.** {impossible.Reason}");
        }

        return text.ToString().TrimEnd() + Environment.NewLine;
    }

    private static string Describe(KnownBug exhibit)
    {
        var issues = exhibit.Issues.Count == 0 ? ""
            : " " + string.Join(", ", exhibit.Issues.Select(issue => $"#{issue}")) + ".";
        var record = exhibit.Record.Length == 0 ? "" : $" On record: {exhibit.Record}.";
        return $"**{exhibit.Key}: {exhibit.Title}.** {string.Join(" ", exhibit.Story)} "
            + $"*{exhibit.Versions}.{issues}{record} Here: {exhibit.Mutant.Name}, which violates {exhibit.Law.Name}.*";
    }

    /// <summary>Appends a paragraph, wrapped between words.</summary>
    private static void Append(StringBuilder text, string paragraph)
    {
        var columns = 0;
        foreach (var word in paragraph.Split(' '))
        {
            if (columns > 0 && columns + 1 + word.Length > MaxColumns)
            {
                text.AppendLine();
                columns = 0;
            }

            text.Append(columns > 0 ? " " : "").Append(word);
            columns += word.Length + (columns > 0 ? 1 : 0);
        }

        text.AppendLine();
        text.AppendLine();
    }
}
