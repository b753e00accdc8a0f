using System.Globalization;
using System.Net;
using System.Text;

namespace Vigil.Sim.Testing;

/// <summary>Writes a failure as an HTML page: a column for each participant, and time from top to bottom.</summary>
internal static class StoryPage
{
    /// <summary>Marks the page as one that <c>vigil-sim explain</c> may overwrite.</summary>
    private const string Marker = "<!-- vigil-explain-page -->";

    private const string Style = "Vigil.Sim.Testing.StoryPage.css";

    /// <summary>Returns the self-contained page.</summary>
    public static string Write(SimulationFailure failure)
    {
        var page = new StringBuilder($"<!doctype html>\n{Marker}\n<html lang=\"en\">\n<meta charset=\"utf-8\">\n");
        page.Append("<meta name=\"viewport\" content=\"width=device-width\">\n");
        page.Append(CultureInfo.InvariantCulture, $"<title>{Text(failure.Schedule.Test)} broke</title>\n");
        page.Append(CultureInfo.InvariantCulture, $"<style>\n{ReadStyle()}</style>\n<header>\n");
        page.Append(CultureInfo.InvariantCulture, $"<p class=\"test\">{Text(failure.Schedule.Test)}</p>\n");
        page.Append(CultureInfo.InvariantCulture, $"<h1>{Text(failure.Message)}</h1>\n");
        page.Append(
            CultureInfo.InvariantCulture, $"<p>seed 0x{failure.Seed:x}, {Text(failure.Schedule.Strategy)}</p>\n");
        page.Append("</header>\n<main>\n<table>\n");
        WriteRows(page, failure.Lines);
        return page.Append("</table>\n</main>\n</html>\n").ToString();
    }

    private static void WriteRows(StringBuilder page, IReadOnlyList<StoryLine> lines)
    {
        var columns = lines.Select(static line => line.Who).Where(static who => who.Length > 0).Distinct().ToList();
        page.Append("<thead><tr><th scope=\"col\">time</th>");
        columns.ForEach(who => page.Append(CultureInfo.InvariantCulture, $"<th scope=\"col\">{Text(who)}</th>"));
        page.Append("</tr></thead>\n<tbody>\n");
        foreach (var line in lines)
        {
            var time = $"<th scope=\"row\">{StoryLine.Seconds(line.At)}</th>";
            var place = columns.IndexOf(line.Who);
            if (place < 0)
            {
                page.Append(
                    CultureInfo.InvariantCulture,
                    $"<tr class=\"broken\">{time}<td colspan=\"{columns.Count}\">{Text(line.What)}</td></tr>\n");
                continue;
            }

            page.Append("<tr>").Append(time).Insert(page.Length, "<td></td>", place);
            page.Append(CultureInfo.InvariantCulture, $"<td class=\"step\">{Text(line.What)}</td>");
            page.Insert(page.Length, "<td></td>", columns.Count - place - 1).Append("</tr>\n");
        }

        page.Append("</tbody>\n");
    }

    private static string Text(string text) => WebUtility.HtmlEncode(text);

    private static string ReadStyle()
    {
        using var style = typeof(StoryPage).Assembly.GetManifestResourceStream(Style)
            ?? throw new InvalidOperationException($"{Style} is not in the assembly.");
        return new StreamReader(style).ReadToEnd();
    }
}
