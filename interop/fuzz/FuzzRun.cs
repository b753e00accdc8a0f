using System.Diagnostics;
using System.Globalization;
using Vigil.Interop.Fuzz.Messages;

namespace Vigil.Interop.Fuzz;

/// <summary>One run: sends messages in batches, and checks the members after each.</summary>
internal sealed class FuzzRun(FuzzOptions options, TextWriter output)
{
    private const int MaxBatch = 10_000;
    private const long MaxBytes = 1L << 30;

    /// <summary>
    /// The number of lines that a member may log before the first batch, and for each batch: refusals are logged at
    /// most once in 10 s.
    /// </summary>
    private const int LinesAtFirst = 20;
    private const int LinesOfBatch = 20;

    private static readonly TimeSpan Between = TimeSpan.FromSeconds(5);

    /// <summary>Sends all messages.</summary>
    /// <returns>The process's exit code.</returns>
    public async Task<int> RunAsync()
    {
        var table = new FuzzTable();
        await using var targets = await Targets.StartAsync(options.Server);
        output.WriteLine($"seed {options.Seed}: {Number(options.Messages)} messages from {Number(options.From)} on");
        var watch = Stopwatch.StartNew();
        var said = TimeSpan.Zero;
        var end = options.From + options.Messages;
        var batches = 0;
        for (var at = options.From; at < end; at += MaxBatch)
        {
            var count = Math.Min(MaxBatch, end - at);
            if (await BatchAsync(targets, new Sender(table), at, count, ++batches) is { } wrong)
            {
                output.WriteLine($"WRONG after messages {at} to {at + count - 1}: {wrong}");
                table.Write(output, targets);
                await NarrowAsync(at, count);
                return 1;
            }

            if (watch.Elapsed - said > Between)
            {
                said = watch.Elapsed;
                output.WriteLine(
                    $"  {Number(at + count - options.From)} messages, {said.TotalSeconds:F0} s, the most memory"
                    + $" {targets.Members.Max(member => member.Memory) >> 20} MiB");
            }
        }

        table.Write(output, targets);
        output.WriteLine(
            $"{Number(options.Messages)} messages in {watch.Elapsed.TotalSeconds:F0} s, seed {options.Seed}:"
            + " all members serve, agree, and have logged nothing that they should not");
        return 0;
    }

    private static string Number(int number) => number.ToString("N0", CultureInfo.InvariantCulture);

    private async Task<string?> BatchAsync(Targets targets, Sender sender, int at, int count, int batches)
    {
        var messages = Enumerable.Range(at, count).Select(i => FuzzMessage.Of(options.Seed, i, targets)).ToArray();
        await sender.SendAsync(messages);
        return await targets.CheckAsync(LinesAtFirst + (batches * LinesOfBatch), MaxBytes);
    }

    /// <summary>
    /// Narrows a failing range down to one message, or to several that fail only together, with fresh members for
    /// each try.
    /// </summary>
    private async Task NarrowAsync(int at, int count)
    {
        while (count > 1)
        {
            var half = count / 2;
            if (await IsWrongAsync(at, half))
            {
                count = half;
            }
            else if (await IsWrongAsync(at + half, count - half))
            {
                (at, count) = (at + half, count - half);
            }
            else
            {
                break;
            }
        }

        await using var targets = await Targets.StartAsync(options.Server);
        var first = FuzzMessage.Of(options.Seed, at, targets);
        output.WriteLine(count == 1
            ? $"message {at}, {first.Kind} of {first.Call.Path} to {(first.IsForPeers ? "peers" : "clients")}:"
            : $"no half of {count} messages alone does it; the first is");
        output.WriteLine($"  {Convert.ToBase64String(first.Bytes)}");
        if (first.Header is var (name, value))
        {
            output.WriteLine($"  with the header {name}: {value}");
        }

        output.WriteLine(
            "again:  dotnet run --project interop -- fuzz"
            + $" {options.Server} --seed {options.Seed} --from {at} -n {count}");
    }

    private async Task<bool> IsWrongAsync(int at, int count)
    {
        await using var targets = await Targets.StartAsync(options.Server);
        var wrong = await BatchAsync(targets, new Sender(new FuzzTable()), at, count, batches: 1);
        output.WriteLine($"  {count} messages from {at}: {wrong ?? "nothing wrong"}");
        return wrong is not null;
    }
}
