using CsCheck;
using Vigil.Bench.Races;

// Exit codes: 0 if no race was found, 1 if a race was found, and 2 for invalid arguments.
if (args is [])
{
    Console.WriteLine(string.Join(' ', RaceSamples.All.Keys));
    return 0;
}

if (args is not ([_] or [_, "--serialized"]) || !RaceSamples.All.TryGetValue(args[0], out var sample))
{
    Console.Error.WriteLine("Usage: <race> [--serialized]. Without arguments, the races are listed.");
    return 2;
}

var isSerialized = args.Length == 2;
var maxCpuTime = TimeSpan.FromSeconds(isSerialized ? 2 : 20);
try
{
    while (Environment.CpuUsage.TotalTime < maxCpuTime)
    {
        sample(isSerialized);
    }

    return 0;
}
catch (CsCheckException failure)
{
    Console.WriteLine(failure.Message);
    return 1;
}
