using Vigil.Cli;

PortableConsole.Configure();
return await VigilCommand.RunAsync(RawProcess.Arguments(args), Terminal.OfProcess());
