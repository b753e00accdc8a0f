using System.CommandLine;
using Vigil.Cli;
using Vigil.Cli.Etcd;
using Vigil.Cli.Serve;
using Vigil.Server.Hosting;

namespace Vigil.Tests.Impl.Cli;

/// <summary>Parses the flags, variables and configuration file of <c>serve</c> without starting a server.</summary>
internal static class ServeReading
{
    /// <summary>Parses a command line such as one in a unit file or a manifest.</summary>
    /// <param name="line">The arguments, separated by spaces.</param>
    /// <param name="variables">Environment variables such as <c>ETCD_NAME=a</c>, one per line; null for none.</param>
    public static (VigilServerOptions Options, IReadOnlyList<string> Warnings) Of(string line, string? variables = null)
    {
        var syntax = new ServeSyntax();
        var serve = new Command(ServeCommand.Name);
        syntax.AddTo(serve);
        var settings = ServeSettings.Read(serve, Split(line, ' '), Parse(variables ?? ""));
        settings.Problems.ThrowIfAny();
        var parsed = VigilCommand.Parse(serve, [.. settings.Words]);
        Xunit.Assert.Empty(parsed.Errors);
        return (syntax.Read(parsed), settings.Warnings);
    }

    /// <summary>Where traces are exported to; validates all other flags, too.</summary>
    public static TraceExport? TracesOf(string line)
    {
        var syntax = new ServeSyntax();
        var serve = new Command(ServeCommand.Name);
        syntax.AddTo(serve);
        var parsed = VigilCommand.Parse(serve, [.. ServeSettings.Read(serve, Split(line, ' '), Parse("")).Words]);
        Xunit.Assert.Empty(parsed.Errors);
        syntax.Read(parsed);
        return syntax.ReadTraces(parsed);
    }

    /// <summary>The names of all flags.</summary>
    public static FlagNames Names()
    {
        var serve = new Command(ServeCommand.Name);
        new ServeSyntax().AddTo(serve);
        return new FlagNames(serve);
    }

    private static Dictionary<string, string> Parse(string variables) => Split(variables, '\n')
        .Select(line => line.Split('=', 2)).ToDictionary(parts => parts[0], parts => parts[1], StringComparer.Ordinal);

    private static string[] Split(string text, char separator) =>
        text.Split(separator, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
}
