using System.Text;

namespace Vigil.Cli;

/// <summary>Reads lines of UTF-8 text.</summary>
/// <param name="input">The input, which is left open.</param>
internal sealed class ByteLines(Stream input) : TextReader
{
    // Latin-1 maps each byte to one character, and has the same line breaks as UTF-8.
    private readonly StreamReader _bytes =
        new(input, Encoding.Latin1, detectEncodingFromByteOrderMarks: false, leaveOpen: true);

    private bool _isFirst = true;

    /// <summary>Reads the next line. A byte order mark of UTF-8 at the beginning of the input is skipped.</summary>
    /// <exception cref="CliException">The line is not UTF-8.</exception>
    public override string? ReadLine()
    {
        var line = _bytes.ReadLine();
        if (_isFirst && line?.Length > 1)
        {
            line = line switch
            {
                ['\xef', '\xbb', '\xbf', ..] => line[3..],
                ['\xff', '\xfe', ..] or ['\xfe', '\xff', ..] => throw new CliException(
                    "the input is UTF-16: save it as UTF-8", ExitCodes.InvalidInput),
                _ => line,
            };
        }

        _isFirst = false;
        var text = line is null ? null : ByteText.Of(Encoding.Latin1.GetBytes(line));
        return text is null || ByteText.IsUtf8(text) ? text : throw new CliException(
            $"the input is not UTF-8 in {ByteText.Show(text)}: save it as UTF-8, or write binary data in double quotes,"
            + " as in \"\\xff\"",
            ExitCodes.InvalidInput);
    }

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _bytes.Dispose();
        }

        base.Dispose(disposing);
    }
}
