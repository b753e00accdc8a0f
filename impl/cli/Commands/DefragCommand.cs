using System.CommandLine;
using Grpc.Core;

namespace Vigil.Cli.Commands;

/// <summary>The <c>defrag</c> command.</summary>
internal static class DefragCommand
{
    public static Command Create(Terminal terminal, ClientFlags flags)
    {
        var arguments = Positionals.None();
        var choice = new EndpointChoice(flags);
        var command = new Command("defrag", Examples.Append(
            "Removes compacted values from the files of the given members, one member at a time",
            "vigil defrag",
            "vigil defrag --cluster"));
        var directory = new Option<string?>("--data-dir") { Description = "Refused", Hidden = true };
        arguments.AddTo(command);
        choice.AddTo(command);
        command.Options.Add(directory);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            flags.Printer(parsed, terminal);
            arguments.Read(parsed);
            if (parsed.GetValue(directory) is { Length: > 0 } path)
            {
                throw CliException.BadArguments(
                    $"{directory.Name}: only a running member can defragment {path}; start the member, and specify"
                    + " --endpoints");
            }

            var exitCode = ExitCodes.Success;
            foreach (var endpoint in await choice.ReadAsync(parsed, cancellationToken))
            {
                using var client = flags.Connect(parsed, [endpoint]);
                try
                {
                    await client.DefragmentAsync(cancellationToken);
                    terminal.WriteLine($"Finished defragmenting etcd member[{endpoint}]");
                }
                catch (RpcException e)
                {
                    exitCode = ExitCodes.Error;
                    await terminal.Error.WriteLineAsync(
                        $"Failed to defragment etcd member[{endpoint}] ({Failures.Describe(e)})");
                }
            }

            return exitCode;
        });
        return command;
    }
}
