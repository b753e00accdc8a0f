using System.Diagnostics;
using System.Globalization;
using Grpc.Core;

namespace Vigil.Bench.Durable;

/// <summary>
/// Gives three members with the smallest <c>--memory-budget</c> ten times as much data, and then each kind of request
/// at its largest, while another client puts.
/// </summary>
internal static class Budget
{
    private const long BudgetBytes = 384 << 20;
    private const int Keys = 40_400;

    /// <summary>Prints what was served and refused, and the peak of memory.</summary>
    /// <returns>Whether all members live within the budget, and each request was served or refused in time.</returns>
    public static async Task<bool> CheckAsync(Plan plan)
    {
        await using var cluster = Cluster.OfVigil(
            plan, members: 3, "--memory-budget", $"{BudgetBytes}", "--quota-backend-bytes", "-1");
        await cluster.AwaitAsync();
        var leader = await cluster.FindLeaderAsync();
        using LargestRequests requests = new(leader, Keys), other = new(leader, Keys);
        Console.WriteLine("| request | result | seconds | peak so far, MiB |");
        Console.WriteLine("| --- | --- | ---: | ---: |");
        var isRight = true;
        foreach (var (name, run) in requests.All)
        {
            var begin = Stopwatch.GetTimestamp();
            var result = DescribeAsync(run);
            var puts = await DescribeAsync(() => other.PutUntilAsync(result));
            var (text, isInTime) = await result;
            var peak = cluster.Members.Max(member => member.PeakMemory);
            text += puts.IsRight ? "" : $"; a put beside it {puts.Text}";
            var ended = cluster.Members.Where(static member => member.EndedBy is not null);
            text += string.Concat(ended.Select(static member => $"; {member.Name} ENDED"));
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"| {name} | {text} | {Stopwatch.GetElapsedTime(begin).TotalSeconds:0.0} | {peak >> 20} |"));
            isRight &= isInTime && puts.IsRight && peak <= BudgetBytes;
        }

        return isRight && cluster.Members.All(static member => member.EndedBy is null);
    }

    private static async Task<(string Text, bool IsRight)> DescribeAsync(Func<Task<string>> run)
    {
        try
        {
            return (await run(), true);
        }
        catch (RpcException e) when (LargestRequests.IsRefusal(e))
        {
            return ($"refused: {e.Status.Detail}", true);
        }
        catch (Exception e) when (e is RpcException or HttpRequestException or InvalidOperationException)
        {
            return ($"FAILED: {e.Message}", false);
        }
    }
}
