using System.CommandLine;
using Grpc.Core;
using Vigil.Api;
using Vigil.Client;
using Vigil.Seams;

namespace Vigil.Cli.Mirror;

/// <summary>The <c>make-mirror</c> command.</summary>
internal static class MakeMirrorCommand
{
    /// <summary>The interval at which the number of mirrored changes is printed; the same as in etcdctl.</summary>
    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(30);

    public static Command Create(Terminal terminal, ClientFlags flags)
    {
        var syntax = new MirrorSyntax();
        var command = new Command("make-mirror", Examples.Append(
            "Mirrors keys to another cluster. The command copies all keys, and then each change until Ctrl+C. Each"
            + " side can be Vigil or etcd. If either side is down, the command waits",
            "vigil make-mirror 10.0.0.9:2379",
            "vigil --endpoints 10.0.0.1:2379 make-mirror --prefix app/ --dest-prefix copy/ 10.0.0.9:2379",
            "vigil make-mirror --rev 1234 https://10.0.0.9:2379 --dest-cacert ca.crt --dest-user root"));
        syntax.AddTo(command);
        command.SetAction(async (parsed, _) =>
        {
            var (prefix, newPrefix) = syntax.ReadPrefixes(parsed);
            var from = syntax.ReadRevision(parsed);
            var maxOps = syntax.MaxReadOps(parsed);
            using var destination = syntax.Connect(parsed, flags);
            using var client = flags.Connect(parsed);
            using var interrupts = new Interrupts();
            var origin = new MirrorSide(client, new RetryUntilReachable(terminal, "source"));
            await using var target = new MirrorTarget(
                origin, new MirrorSide(destination, new RetryUntilReachable(terminal, "destination")), maxOps);
            var source = new MirrorSource(origin, prefix, newPrefix);
            using var isOver = CancellationTokenSource.CreateLinkedTokenSource(interrupts.Token);
            var reports = ReportAsync(target, terminal, isOver);
            try
            {
                await RunAsync(source, target, from, isOver.Token);
            }
            finally
            {
                await isOver.CancelAsync();
                if (source.Revision > 0)
                {
                    await terminal.Error.WriteLineAsync(
                        $"Revision {source.Revision} is mirrored; continue with --rev {source.Revision + 1}");
                }

                await reports;
            }

            return ExitCodes.Success;
        });
        return command;
    }

    private static async Task RunAsync(
        MirrorSource source, MirrorTarget target, long from, CancellationToken cancellationToken)
    {
        try
        {
            target.Leases.AreShared = await source.IsDestinationAsync(target, cancellationToken);
            if (target.Leases.AreShared && source.OverlapsCopy)
            {
                throw CliException.BadArguments(
                    "the destination is the source itself, and each copy would be mirrored again endlessly: specify"
                    + " another cluster, or specify --prefix and a --dest-prefix that does not begin with that prefix");
            }

            if (from == 0)
            {
                await source.CopyAsync(target, cancellationToken);
                from = source.Revision + 1;
            }

            await source.FollowAsync(from, target, cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The command was stopped.
        }
        catch (StoreResetException)
        {
            throw new CliException(
                "the source restarted without its data or was restored from a backup, so the mirror may have different"
                + " keys; delete the mirrored keys at the destination, and mirror again without --rev");
        }
        catch (WatchCompactedException e)
        {
            throw new CliException(
                $"{EtcdErrors.Compacted.Message}: the source no longer has the changes before revision"
                + $" {e.CompactRevision}, so the mirror may have keys that were deleted since; delete the mirrored keys"
                + " at the destination, and mirror again without --rev");
        }
        catch (RpcException e) when (EtcdErrors.Compacted.Is(e))
        {
            throw new CliException(
                $"{EtcdErrors.Compacted.Message}: the source compacted the revision that was being copied; compact less"
                + " often, and mirror again");
        }
    }

    /// <param name="target">Counts the changes.</param>
    /// <param name="terminal">The output.</param>
    /// <param name="isOver">Cancelled when the mirror ends; also cancelled here if the output is closed.</param>
    private static async Task ReportAsync(MirrorTarget target, Terminal terminal, CancellationTokenSource isOver)
    {
        try
        {
            while (true)
            {
                await LongTimers.DelayAsync(ReportInterval, TimeProvider.System, isOver.Token);
                terminal.WriteLine($"{target.Written}");
                await terminal.Out.FlushAsync(isOver.Token);
            }
        }
        catch (OperationCanceledException)
        {
            // The mirror has ended.
        }
        finally
        {
            await isOver.CancelAsync();
        }
    }
}
