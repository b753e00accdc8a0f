using System.CommandLine;
using Vigil.Api;

namespace Vigil.Cli.Commands;

/// <summary>
/// Reads a transaction in etcdctl's format: three parts with one item per line, each followed by an empty line.
/// </summary>
/// <remarks>Unlike etcdctl, it rejects all input that would not become a part of the transaction.</remarks>
internal sealed class TxnScript(TextReader lines, Terminal terminal, bool isInteractive)
{
    private readonly (Command Command, IRequestSyntax Syntax)[] _requests =
        [Define("put", new PutSyntax()), Define("get", new GetSyntax()), Define("del", new DelSyntax())];

    private int _lineNumber;

    /// <summary>The number of lines that the input has had so far.</summary>
    private int _linesRead;

    public TxnRequest Read()
    {
        var txn = ReadParts();

        // A script that has failed writes nothing, or one line break. As in etcdctl, three empty parts are valid.
        return txn.CalculateSize() == 0 && _linesRead < 3
            ? throw new CliException(
                "invalid txn request: the input is empty; write the transaction to stdin, or use --interactive",
                ExitCodes.InvalidInput)
            : txn;
    }

    private TxnRequest ReadParts()
    {
        var txn = new TxnRequest();
        try
        {
            txn.Compare.Add(ReadPart("compares:", TxnCompare.Parse));
            txn.Success.Add(ReadPart("success requests (get, put, del):", ParseRequest));
            txn.Failure.Add(ReadPart("failure requests (get, put, del):", ParseRequest));

            // One empty line too many ends a part early. Someone who types has nothing more to send.
            return !terminal.IsTyped && ReadRest() is { } line
                ? throw new CliException(
                    $"invalid txn request: {line} follows the third part; put one empty line after each part",
                    ExitCodes.InvalidInput)
                : txn;
        }
        catch (CliException e) when (_lineNumber > 0)
        {
            throw new CliException($"{e.Message} (line {_lineNumber})", e.ExitCode);
        }
    }

    private static (Command, IRequestSyntax) Define(string name, IRequestSyntax syntax)
    {
        var command = new Command(name);
        syntax.AddTo(command);
        return (command, syntax);
    }

    /// <summary>The next line that is not empty; null at the end of the input.</summary>
    private string? ReadRest()
    {
        string? line;
        do
        {
            line = ReadLine();
        }
        while (line is "");
        return line;
    }

    private string? ReadLine()
    {
        _lineNumber++;
        var line = lines.ReadLine();
        _linesRead += line is null ? 0 : 1;
        return line?.Trim();
    }

    private IEnumerable<T> ReadPart<T>(string prompt, Func<string, T> parse)
    {
        if (isInteractive)
        {
            terminal.WriteLine(prompt);
            terminal.Out.Flush();
        }

        while (ReadLine() is { Length: > 0 } line)
        {
            yield return parse(line);
        }
    }

    private RequestOp ParseRequest(string line)
    {
        var words = ScriptLine.Split(line);
        if (Array.Find(_requests, request => request.Command.Name == words[0]) is not ({ } command, var syntax))
        {
            throw new CliException($"invalid txn request: {line}", ExitCodes.InvalidInput);
        }

        var parsed = VigilCommand.Parse(command, words[1..]);

        // A put without a value must not take the rest of the transaction as its value.
        return parsed.Errors.Count == 0
            ? syntax.Read(parsed, terminal with { In = Stream.Null })
            : throw new CliException($"invalid txn request: {line}", ExitCodes.InvalidInput);
    }
}
