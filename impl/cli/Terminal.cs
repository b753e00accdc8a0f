namespace Vigil.Cli;

/// <summary>The standard streams of a command. The output is binary, since keys and values need not be text.</summary>
internal sealed record Terminal(Stream In, Stream Out, TextWriter Error)
{
    private static readonly byte[] NewLine = [(byte)'\n'];

    /// <summary>Whether a person types the input, so that it doesn't end by itself.</summary>
    public bool IsTyped { get; private init; }

    public static Terminal OfProcess() =>
        new(
            Console.OpenStandardInput(),
            new BufferedStream(new ProcessOutput(Console.OpenStandardOutput())),
            Console.Error)
        {
            IsTyped = !Console.IsInputRedirected,
        };

    /// <param name="text">The text as <see cref="ByteText"/>; bytes that are not UTF-8 are written unchanged.</param>
    public void WriteLine(string text) => WriteLine(ByteText.ToBytes(text).Span);

    /// <summary>Writes a line at once, unless the reader of the output is gone. All output must be flushed.</summary>
    public void WriteLineIfRead(string text)
    {
        try
        {
            // A buffer would keep the line after a failure, and fail again when the command ends.
            var unbuffered = (Out as BufferedStream)?.UnderlyingStream ?? Out;
            unbuffered.Write([.. ByteText.ToBytes(text).Span, .. NewLine]);
            unbuffered.Flush();
        }
        catch (OutputClosedException)
        {
            // A server outlives a launcher that has read only its first lines.
        }
    }

    public void WriteLine(ReadOnlySpan<byte> bytes)
    {
        Out.Write(bytes);
        Out.Write(NewLine);
    }
}
