using System.Text;

namespace Vigil.Cli;

/// <summary>Makes the console use UTF-8, and <c>WriteLine</c> use a line feed, on every operating system.</summary>
internal static class PortableConsole
{
    /// <summary>Configures the console. Call this method before the first output.</summary>
    public static void Configure()
    {
        if (!OperatingSystem.IsWindows())
        {
            return;
        }

        var original = Console.OutputEncoding;
        var utf8 = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false);
        if (original.CodePage != utf8.CodePage && TrySetCodePage(utf8))
        {
            // The code page belongs to the console window, which outlives this process.
            AppDomain.CurrentDomain.ProcessExit += (_, _) => TrySetCodePage(original);
        }

        Console.SetOut(new StreamWriter(Console.OpenStandardOutput(), utf8) { AutoFlush = true, NewLine = "\n" });
        Console.SetError(new StreamWriter(Console.OpenStandardError(), utf8) { AutoFlush = true, NewLine = "\n" });
    }

    /// <summary>Returns false if the process has no console window, as is the case for a service.</summary>
    private static bool TrySetCodePage(Encoding encoding)
    {
        try
        {
            Console.OutputEncoding = encoding;
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }
}
