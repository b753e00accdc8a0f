using Spectre.Console;
using Vigil.Cli;
using Vigil.Sim.Cli;

PortableConsole.Configure();
if (OperatingSystem.IsWindows())
{
    args = Wildcards.Expand(args);
}

args = SeedWords.Expand(args);
if (BuildWithBugs.IsNeededFor(args))
{
    return BuildWithBugs.Run(args);
}

if (Console.IsOutputRedirected)
{
    // Output to a file should not be wrapped.
    AnsiConsole.Profile.Width = 400;
}

return Termination.Handle(() => SimCommand.RunAsync(args).GetAwaiter().GetResult());
