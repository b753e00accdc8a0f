using Vigil.Sim.Audit;
using Vigil.Tests.Support;

namespace Vigil.Interop.Differential;

/// <summary>Sends the same requests to a real etcd and to Vigil, and prints where their answers differ.</summary>
internal static class DifferentialCommand
{
    /// <summary>Runs the command, and returns its exit code.</summary>
    public static async Task<int> RunAsync(string[] args)
    {
        if (args is not ([_, _] or [_, _, _]))
        {
            Console.Error.WriteLine("usage: differential <etcd> <vigil or vigil.dll> [questions.txt]");
            return 2;
        }

        await using var etcd = await Fleet.StartAsync(FleetOptions.Temporary(ServerProgram.Etcd(args[0]), members: 1));
        using var toEtcd = Direct.Channel(etcd.Urls[0]);
        var version = (await etcd.Operator(0).GetStatusAsync(CancellationToken.None)).Version;
        var questions = Question.ReadAll(
            args.Length == 3 ? args[2] : Path.Combine(AppContext.BaseDirectory, "questions.txt"), version);
        await using var vigil =
            await Fleet.StartAsync(FleetOptions.Temporary(ServerProgram.Vigil(args[1]), members: 1));
        using var toVigil = Direct.Channel(vigil.Urls[0]);
        var failed = 0;
        foreach (var question in questions)
        {
            var differs = false;
            for (var round = 1; round <= question.Rounds; round++)
            {
                var expected = await question.PutToAsync(toEtcd.CreateCallInvoker());
                var actual = await question.PutToAsync(toVigil.CreateCallInvoker());
                if (expected == actual)
                {
                    continue;
                }

                differs = true;
                if (question.Known is null)
                {
                    var of = question.Rounds > 1 ? $" (round {round})" : "";
                    Console.WriteLine($"line {question.Line}: {question.Text}{of}");
                    Console.WriteLine($"  etcd   {expected}");
                    Console.WriteLine($"  vigil  {actual}");
                }

                break;
            }

            if (!differs && question.Known is { } known)
            {
                Console.WriteLine($"line {question.Line}: {question.Text}");
                Console.WriteLine($"  is answered alike, though it says: {known}");
            }

            failed += differs == question.Known is null ? 1 : 0;
        }

        Console.WriteLine(
            $"{questions.Count} questions to etcd {version}, {questions.Count(one => one.Rounds > 1)} in several "
            + $"rounds: {questions.Count(one => one.Known is not null)} differ as they should, {failed} as they "
            + "should not");
        return failed == 0 ? 0 : 1;
    }
}
