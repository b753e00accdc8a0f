using System.CommandLine;
using Vigil.Cli.Go;
using Vigil.Cli.Output;

namespace Vigil.Cli.Commands;

/// <summary>The <c>hashkv</c> command, the same as etcdutl's.</summary>
internal static class HashKvCommand
{
    public static Command Create(Terminal terminal, ClientFlags flags)
    {
        var arguments = new Positionals("filename", "A snapshot file from Vigil or etcd");
        var revision = GoInteger.Option("--rev", "The last revision to hash; 0 for the latest one");
        var command = new Command("hashkv", Examples.Append(
            "Prints the hash of the keys and history in a snapshot file. The output has the hash, the revision and the"
            + " compacted revision. A server with the same data reports the same hash for endpoint hashkv",
            "vigil hashkv backup.db",
            "vigil hashkv etcd.db --rev=1234 -w json"));
        arguments.AddTo(command);
        command.Options.Add(revision);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            var printer = flags.Printer(parsed, terminal);
            if (arguments.Read(parsed) is not [var path])
            {
                throw CliException.BadArguments("hashkv requires exactly one argument");
            }

            var hash = await BackupFile.HashAsync(path, parsed.GetValue(revision), cancellationToken);
            printer.FileHash(new FileHash(
                hash.Hash, hash.HashRevision, hash.CompactRevision == 0 ? -1 : hash.CompactRevision));
            return ExitCodes.Success;
        });
        return command;
    }
}
