using System.CommandLine;
using Vigil.Api;

namespace Vigil.Cli.Commands;

/// <summary>
/// Reads a transaction in etcdctl's format: three parts with one item per line, each followed by an empty line.
/// </summary>
internal sealed class TxnScript(TextReader lines, Terminal terminal, bool isInteractive)
{
    private readonly SortedDictionary<string, IRequestSyntax> _requests = new(StringComparer.Ordinal)
    {
        ["put"] = new PutSyntax(),
        ["get"] = new GetSyntax(),
        ["del"] = new DelSyntax(),
    };

    public TxnRequest Read()
    {
        var txn = new TxnRequest();
        txn.Compare.Add(ReadPart("compares:", TxnCompare.Parse));
        txn.Success.Add(ReadPart("success requests (get, put, del):", ParseRequest));
        txn.Failure.Add(ReadPart("failure requests (get, put, del):", ParseRequest));

        // An empty line too many ends a part early. etcdctl ignores the rest, runs nothing and prints SUCCESS.
        if (txn.Success.Count == 0 && !isInteractive && ReadRest() is { } line)
        {
            throw new CliException(
                $"invalid txn request: {line} follows the third part; put one empty line after each part",
                ExitCodes.InvalidInput);
        }

        return txn;
    }

    /// <summary>The next line that is not empty; null at the end of the input.</summary>
    private string? ReadRest()
    {
        string? line;
        do
        {
            line = lines.ReadLine()?.Trim();
        }
        while (line is "");
        return line;
    }

    private IEnumerable<T> ReadPart<T>(string prompt, Func<string, T> parse)
    {
        if (isInteractive)
        {
            terminal.WriteLine(prompt);
            terminal.Out.Flush();
        }

        while (lines.ReadLine()?.Trim() is { Length: > 0 } line)
        {
            yield return parse(line);
        }
    }

    private RequestOp ParseRequest(string line)
    {
        var words = ScriptLine.Split(line);
        if (!_requests.TryGetValue(words[0], out var syntax))
        {
            throw new CliException($"invalid txn request: {line}", ExitCodes.InvalidInput);
        }

        var command = new Command(words[0]);
        syntax.AddTo(command);
        var parsed = VigilCommand.Parse(command, words[1..]);
        return parsed.Errors.Count == 0
            ? syntax.Read(parsed, terminal)
            : throw new CliException($"invalid txn request: {line}", ExitCodes.InvalidInput);
    }
}
