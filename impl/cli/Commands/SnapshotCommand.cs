using System.CommandLine;
using Grpc.Core;
using Vigil.Api;
using Vigil.Seams;

namespace Vigil.Cli.Commands;

/// <summary>The <c>snapshot</c> commands.</summary>
internal static class SnapshotCommand
{
    public static Command Create(Terminal terminal, ClientFlags flags) => GroupCommand.Create(
        "snapshot",
        Examples.Append("Saves, restores and inspects snapshots of a member", "vigil snapshot save backup.db"),
        Save(terminal, flags),
        SnapshotRestoreCommand.Create(terminal),
        SnapshotRestoreCommand.CreateStatus(terminal, flags));

    private static Command Save(Terminal terminal, ClientFlags flags)
    {
        var arguments = new Positionals(
            "filename", "The file to write; an existing file is replaced when the snapshot is complete");
        var forEtcd = Flag.Create("--etcd-format", "Use etcd's format, so that you can restore etcd from the file");
        var consistency = new Option<string>("--consistency")
        {
            Description = "The consistency level: l for all acknowledged writes, which needs a majority, or s for the"
                + " member's own data, which may be stale",
            DefaultValueFactory = _ => "l",
        };
        consistency.CompletionSources.Add("l", "s");
        var command = new Command("save", Examples.Append(
            "Saves a snapshot of one member to a file, and verifies its SHA-256 checksum",
            "vigil snapshot save backup.db",
            "vigil snapshot save backup.db --etcd-format",
            "vigil --endpoints=10.0.0.1:2379 --command-timeout=10m snapshot save backup.db"));
        arguments.AddTo(command);
        command.Options.Add(forEtcd);
        command.Options.Add(consistency);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            if (arguments.Read(parsed) is not [var path])
            {
                throw CliException.BadArguments("snapshot save expects one argument");
            }

            var endpoints = flags.Endpoints(parsed);
            if (endpoints.Count > 1)
            {
                throw new CliException(
                    "snapshot must be requested to one selected node, not multiple"
                    + $" [{string.Join(' ', endpoints)}]",
                    ExitCodes.Interrupted);
            }

            var isSerializable = GetSyntax.IsSerializable(parsed.GetRequiredValue(consistency));
            await SaveAsync(path, parsed.GetValue(forEtcd), isSerializable, parsed, flags, cancellationToken);
            terminal.WriteLine($"Snapshot saved at {path}");
            return ExitCodes.Success;
        });
        return command;
    }

    private static async Task SaveAsync(
        string path,
        bool forEtcd,
        bool isSerializable,
        ParseResult parsed,
        ClientFlags flags,
        CancellationToken cancellationToken)
    {
        // Saving a large store may take long, so there is no time-out by default.
        using var timeout = LongTimers.CancelAfter(
            flags.CommandTimeoutIfSet(parsed) ?? Timeout.InfiniteTimeSpan, TimeProvider.System);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        using var client = flags.Connect(parsed);
        try
        {
            var pieces = isSerializable ? client.SnapshotSerializableAsync(forEtcd, either.Token)
                : forEtcd ? client.SnapshotForEtcdAsync(either.Token)
                : client.SnapshotAsync(either.Token);
            await new SnapshotFile(path).SaveAsync(forEtcd ? pieces.Select(RefuseOwnFormat) : pieces, either.Token);
        }
        catch (Exception e) when (timeout.IsCancellationRequested && e is OperationCanceledException or RpcException)
        {
            throw new CliException("context deadline exceeded", ExitCodes.Interrupted);
        }
        catch (RpcException e)
        {
            throw new CliException(Failures.Describe(e), ExitCodes.Interrupted);
        }
    }

    private static SnapshotResponse RefuseOwnFormat(SnapshotResponse piece, int number) =>
        number == 0 && piece.Blob.Span.StartsWith("VIGILSN"u8)
            ? throw new CliException("the member's build of Vigil can't write etcd's format: upgrade it first")
            : piece;
}
