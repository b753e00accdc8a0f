using Vigil.Interop.Differential;
using Vigil.Interop.Fuzz;
using Vigil.Interop.Soak;

switch (args)
{
    case ["differential", .. var rest]:
        return await DifferentialCommand.RunAsync(rest);
    case ["fuzz", .. var rest] when FuzzOptions.Parse(rest) is { } options:
        return await new FuzzRun(options, Console.Out).RunAsync();
    case ["soak", .. var rest]:
        return await SoakCommand.Create().Parse(rest).InvokeAsync();
    default:
        Console.Error.WriteLine(
            """
            usage: dotnet run -c Release --project interop -- <command>
              differential <etcd> <vigil> [questions.txt]           compares the answers of etcd and Vigil
              fuzz <vigil> [--messages N] [--seed S] [--from K]     sends almost valid messages to both ports
              soak [--members 3] [--rounds 20] [--help]             kills members while clients work
            <vigil> is the program, or vigil.dll.
            """);
        return 2;
}
