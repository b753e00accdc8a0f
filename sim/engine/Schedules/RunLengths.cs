using System.Globalization;
using System.Text;

namespace Vigil.Sim.Engine;

/// <summary>A list of small numbers as text, with repetitions abbreviated: <c>0 3*12 1</c>.</summary>
internal static class RunLengths
{
    private const int MaxTimes = 10_000_000;

    public static string Write(IReadOnlyList<int> numbers)
    {
        var text = new StringBuilder();
        for (var i = 0; i < numbers.Count;)
        {
            var end = i + 1;
            while (end < numbers.Count && numbers[end] == numbers[i])
            {
                end++;
            }

            text.Append(text.Length > 0 ? " " : "").Append(CultureInfo.InvariantCulture, $"{numbers[i]}");
            if (end - i > 1)
            {
                text.Append(CultureInfo.InvariantCulture, $"*{end - i}");
            }

            i = end;
        }

        return text.ToString();
    }

    /// <summary>Reads the output of <see cref="Write"/>; null for any other text.</summary>
    public static List<int>? Read(string text)
    {
        var numbers = new List<int>();
        foreach (var word in text.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            var parts = word.Split('*');
            var times = 1;
            if (parts.Length > 2
                || !int.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out var number)
                || (parts.Length == 2
                    && !int.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out times))
                || times > MaxTimes - numbers.Count)
            {
                return null;
            }

            numbers.AddRange(Enumerable.Repeat(number, times));
        }

        return numbers;
    }
}
