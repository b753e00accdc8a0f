using System.CommandLine;
using Grpc.Core;
using Vigil.Api;
using Vigil.Cli.Go;
using Vigil.Cli.Output;
using Vigil.Client;

namespace Vigil.Cli.Commands;

/// <summary>
/// The <c>endpoint health</c> command, which checks that each server answers a linearizable read and has no alarm.
/// </summary>
internal static class EndpointHealthCommand
{
    public static Command Create(Terminal terminal, ClientFlags flags, EndpointChoice choice)
    {
        var arguments = Positionals.None();
        var command = new Command("health", Examples.Append(
            "Checks whether the servers in --endpoints respond",
            "vigil endpoint health",
            "vigil endpoint health --cluster -w json"));
        arguments.AddTo(command);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            var printer = flags.Printer(parsed, terminal);
            arguments.Read(parsed);
            var endpoints = await choice.ReadAsync(parsed, cancellationToken);
            var healths = await Task.WhenAll(endpoints.Select(async endpoint =>
            {
                using var client = flags.Connect(parsed, [endpoint]);
                return await CheckAsync(endpoint, client, cancellationToken);
            }));
            printer.EndpointHealth(healths);
            return healths.All(health => health.IsHealthy)
                ? ExitCodes.Success
                : throw new CliException("unhealthy cluster");
        });
        return command;
    }

    private static async Task<EndpointHealth> CheckAsync(
        string endpoint,
        VigilClient client,
        CancellationToken cancellationToken)
    {
        var begin = TimeProvider.System.GetTimestamp();
        try
        {
            // The first request establishes the connection, whose time does not count.
            await client.GetAsync("health", cancellationToken);
            begin = TimeProvider.System.GetTimestamp();
            await client.GetAsync("health", cancellationToken);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.PermissionDenied)
        {
            // The server has confirmed the read before it refuses it.
        }
        catch (RpcException e)
        {
            return new EndpointHealth(endpoint, Took(begin), Failures.Describe(e));
        }

        return new EndpointHealth(endpoint, Took(begin), await AlarmsAsync(client, cancellationToken));
    }

    private static string Took(long begin) => GoDuration.Format(TimeProvider.System.GetElapsedTime(begin));

    /// <returns>The raised alarms with the text of etcdctl 3.5, including its trailing space; empty for none.</returns>
    private static async Task<string> AlarmsAsync(VigilClient client, CancellationToken cancellationToken)
    {
        try
        {
            var request = new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Get };
            var raised = (await client.AlarmAsync(request, cancellationToken)).Alarms;
            return raised.Count == 0
                ? ""
                : $"Active Alarm(s): {string.Concat(raised.Select(one => $"{AlarmNames.Of(one.Alarm)} "))}";
        }
        catch (RpcException e)
        {
            return $"Unable to fetch the alarm list ({Failures.Describe(e)})";
        }
    }
}
