using System.CommandLine;
using System.Reflection;
using Vigil.Server.Hosting;

namespace Vigil.Cli.Commands;

/// <summary>The <c>version</c> command.</summary>
internal static class VersionCommand
{
    /// <summary>The version of this program, without the commit ID that the SDK appends.</summary>
    public static string Version { get; } = typeof(VersionCommand).Assembly
        .GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion.Split('+')[0] ?? "unknown";

    /// <summary>The version of the API, major and minor as in etcdctl.</summary>
    private static string ApiVersion { get; } =
        new Version(new VigilServerOptions().EtcdVersion).ToString(fieldCount: 2);

    public static Command Create(Terminal terminal)
    {
        var command = new Command("version", Examples.Append(
            "Prints the version of vigil and of the etcd API that it serves",
            "vigil version"));
        command.SetAction(_ =>
        {
            terminal.WriteLine($"vigil version: {Version}");
            terminal.WriteLine($"API version: {ApiVersion}");
            return ExitCodes.Success;
        });
        return command;
    }
}
