using Vigil.Interop.Differential;
using Vigil.Interop.Fuzz;
using Vigil.Interop.Heap;
using Vigil.Interop.Kubernetes;

switch (args)
{
    case ["differential", .. var rest]:
        return await DifferentialCommand.RunAsync(rest);
    case ["fuzz", .. var rest] when FuzzOptions.Parse(rest) is { } options:
        return await new FuzzRun(options, Console.Out).RunAsync();
    case ["heap", .. var rest]:
        return await HeapCommand.Create().Parse(rest).InvokeAsync();
    case ["heap-part", var folder, var seed, .. var keys]:
        await HeapCommand.RunPartAsync(folder, seed, keys);
        return 0;
    case ["kubernetes", var url, var certificate, var token]:
        return await KubernetesCommand.RunAsync(url, certificate, token);
    default:
        Console.Error.WriteLine(
            """
            usage: dotnet run --project interop -- <command>
              differential <etcd> <vigil> [questions.txt]           compares the answers of etcd and Vigil
              fuzz <vigil> [--messages N] [--seed S] [--from K]     sends almost valid messages to both ports
              heap <vigil> [--cases N] [--seed S]                   fills stores and servers under a heap limit
              kubernetes <url> <certificate> <token>                the client of .ci/kubernetes
            <vigil> is the program, or vigil.dll.
            """);
        return 2;
}
