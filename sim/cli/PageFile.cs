using Vigil.Sim.Engine;

namespace Vigil.Sim.Cli;

/// <summary>Writes the pages of <c>sim explain</c>; errors are reported on stderr.</summary>
internal static class PageFile
{
    /// <summary>False if the file exists and was not written by this command.</summary>
    public static bool MayWrite(string page)
    {
        try
        {
            if (!File.Exists(page))
            {
                return true;
            }

            using var reader = new StreamReader(page);
            var beginning = new char[PageWriter.MarkerWithin];
            var length = reader.ReadBlock(beginning);
            if (PageWriter.IsPage(new string(beginning, 0, length)))
            {
                return true;
            }

            Console.Error.WriteLine(
                $"{page} exists, and was not written by `explain`. Specify another file with -o, or use --force.");
            return false;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            Console.Error.WriteLine($"{page} can't be read: {failure.Message}");
            return false;
        }
    }

    /// <summary>Writes the page; false on failure.</summary>
    public static bool Write(string page, string html)
    {
        try
        {
            Termination.WriteFile(page, html);
            return true;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            Console.Error.WriteLine($"{page} can't be written: {failure.Message}");
            return false;
        }
    }
}
