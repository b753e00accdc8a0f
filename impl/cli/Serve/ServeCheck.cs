using System.CommandLine;
using Vigil.Cli.Etcd;
using Vigil.Server.Hosting;

namespace Vigil.Cli.Serve;

/// <summary>Finds the problems of a configuration file that only the later steps of a start would find.</summary>
internal static class ServeCheck
{
    /// <summary>Checks the values, and then the options together. Invalid values are removed.</summary>
    public static void AddProblems(ServeSettings settings)
    {
        var problems = ReadOptions(settings) is { } options ? VigilHost.FindProblems(options) : [];
        foreach (var problem in problems)
        {
            settings.Problems.Add(new CliException(settings.Explain(problem)));
        }
    }

    /// <summary>Reads the options again after each problem, without the settings that the problem names.</summary>
    /// <returns>Null if a problem names no setting.</returns>
    private static VigilServerOptions? ReadOptions(ServeSettings settings)
    {
        var (syntax, serve) = (new ServeSyntax(), new Command(ServeCommand.Name));
        syntax.AddTo(serve);
        while (true)
        {
            try
            {
                var parsed = VigilCommand.Parse(serve, [.. settings.Words]);
                VigilCommand.Check(parsed);
                syntax.ReadTraces(parsed);
                return syntax.Read(parsed);
            }
            catch (CliException problem)
            {
                settings.Problems.Add(new CliException(settings.Explain(problem.Message), problem.ExitCode));
                if (!settings.RemoveNamedIn(problem.Message))
                {
                    return null;
                }
            }
        }
    }
}
