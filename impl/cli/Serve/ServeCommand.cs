using System.CommandLine;
using System.Globalization;
using System.Runtime.InteropServices;
using Microsoft.Extensions.Hosting.Systemd;
using Vigil.Cli.Commands;
using Vigil.Server.Hosting;

namespace Vigil.Cli.Serve;

/// <summary>The <c>serve</c> command.</summary>
internal static class ServeCommand
{
    public const string Name = "serve";

    /// <summary>The text that etcd's launchers wait for.</summary>
    private const string ReadyLine = "ready to serve client requests";

    public static Command Create(Terminal terminal, ClientFlags flags)
    {
        var syntax = new ServeSyntax();
        var command = new Command(Name, Examples.Append(
            "Serves the etcd API until Ctrl+C or SIGTERM. The data is stored in --data-dir",
            "vigil serve",
            "vigil serve --in-memory",
            "vigil serve --data-dir /var/lib/vigil",
            "vigil serve --data-dir b --name b --listen-client-urls http://10.0.0.2:2379 \\\n"
            + "    --listen-peer-urls http://10.0.0.2:2380 --peer-secret-file /etc/vigil/secret \\\n"
            + "    --initial-cluster a=http://10.0.0.1:2380,b=http://10.0.0.2:2380,c=http://10.0.0.3:2380",
            "vigil serve --listen-client-urls http://127.0.0.1:2379,http://[::1]:2379",
            "vigil serve --auto-compaction-retention 1h --quota-backend-bytes 2147483648",
            "ETCD_DATA_DIR=/var/lib/vigil vigil serve",
            "vigil serve --config-file /etc/vigil.yaml\n\n"
            + "You can also set each flag with an environment variable, such as ETCD_DATA_DIR for --data-dir. Other"
            + " etcd flags are accepted, with a warning if they have no effect"));
        syntax.AddTo(command);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            flags.Refuse(parsed);
            if (syntax.ReadVersionToPrint(parsed) is { } version)
            {
                terminal.WriteLine($"etcd Version: {version}");
                terminal.WriteLine($"vigil Version: {VersionCommand.Version}");
                return ExitCodes.Success;
            }

            using var stopping = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            using var interrupted = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
            using var terminated = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
            try
            {
                if (syntax.ReadBudget(parsed) is { } budget)
                {
                    MemoryBudget.Apply(budget);
                }

                return await ServeAsync(syntax.Read(parsed), syntax.ReadTraces(parsed), terminal, stopping.Token);
            }
            catch (OperationCanceledException) when (stopping.IsCancellationRequested)
            {
                // It was still starting.
                return ExitCodes.Success;
            }
            catch (MemberStoppedException e)
            {
                throw new CliException(e.Message, ExitCodeOf(e.Stop));
            }

            void Stop(PosixSignalContext signal)
            {
                signal.Cancel = true;
                stopping.Cancel();
            }
        });
        return command;
    }

    private static async Task<int> ServeAsync(
        VigilServerOptions options,
        TraceExport? export,
        Terminal terminal,
        CancellationToken cancellationToken)
    {
        await WarmUp.RunAsync(cancellationToken);
        using var traces = export?.Begin();
        await using var host = await VigilHost.StartAsync(options with { OwnsProcess = true }, cancellationToken);
        terminal.WriteLine($"vigil {VersionCommand.Version} serves {string.Join(", ", host.Urls)}");
        foreach (var warning in host.Warnings)
        {
            terminal.WriteLine($"Warning: {warning}");
        }

        Report(terminal, host.Member, options);
        await terminal.Out.FlushAsync(cancellationToken);

        // Members that are started one after the other have no leader until the second one runs. Waiting for a leader
        // here would prevent systemd from starting that one.
        var systemd = new SystemdNotifier();
        systemd.Notify(ServiceState.Ready);
        var stopped = host.WaitAsync(cancellationToken);
        if (await host.WaitUntilReadyAsync(stopped))
        {
            terminal.WriteLineIfRead(ReadyLine);
        }

        await stopped;
        systemd.Notify(ServiceState.Stopping);
        return ExitCodes.Success;
    }

    private static int ExitCodeOf(MemberStop stop) => stop switch
    {
        MemberStop.DiskFailed => ExitCodes.DiskFailed,
        MemberStop.Removed => ExitCodes.Removed,
        _ => ExitCodes.Broken,
    };

    private static void Report(Terminal terminal, DurableMember? member, VigilServerOptions options)
    {
        if (member is null)
        {
            terminal.WriteLine("The data are in memory only, and are lost on exit.");
            return;
        }

        var identity = member.Identity;
        terminal.WriteLine(
            $"member {identity.MemberId:x} ({identity.Name}) of cluster {identity.ClusterId:x}"
            + $" has the peer URLs {string.Join(", ", identity.PeerUrls)}");
        var cut = member.CutBytes == 0
            ? ""
            : $"; {member.CutBytes} bytes of an incomplete write were truncated";
        terminal.WriteLine(member.IsNew
            ? $"The data are in {options.DataDir}, which was empty."
            : string.Create(
                CultureInfo.InvariantCulture,
                $"The data are in {options.DataDir}: a snapshot of {member.SnapshotBytes:n0} bytes and"
                + $" {member.EntriesRecovered:n0} entries were recovered{cut}."));
        if (member.ForcedOut.Count > 0)
        {
            terminal.WriteLine(
                $"The members {string.Join(", ", member.ForcedOut.Select(static id => $"{id:x}"))} were removed. Omit"
                + " --force-new-cluster from now on, and add new members with empty directories.");
        }

        foreach (var warning in member.Warnings)
        {
            terminal.WriteLine($"Warning: {warning}");
        }

        foreach (var damaged in member.DamagedSnapshots)
        {
            terminal.WriteLine(
                $"A damaged snapshot was skipped; the WAL was replayed from an older one: {damaged}. Check the disk.");
        }
    }
}
