using System.Net.Sockets;
using Vigil.Interop.Fuzz.Messages;
using Vigil.Interop.Fuzz.Wire;

namespace Vigil.Interop.Fuzz;

/// <summary>
/// Sends many messages concurrently: valid calls share connections, and each invalid connection is separate.
/// </summary>
internal sealed class Sender(FuzzTable table)
{
    private const int Lanes = 8;
    private const int MaxCalls = 100;

    /// <summary>Below the 64 KiB that a server accepts without a window update, leaving room for headers.</summary>
    private const int MaxBytes = 40_000;

    /// <summary>Returns when every message has an outcome.</summary>
    public Task SendAsync(IReadOnlyList<FuzzMessage> messages) => Parallel.ForEachAsync(
        Groups(messages),
        new ParallelOptions { MaxDegreeOfParallelism = Lanes },
        async (group, _) =>
        {
            try
            {
                await SendAsync(group);
            }
            catch (SocketException)
            {
                // The member may have ended, which is checked after each batch.
                table.Add(group, [.. group.Select(static _ => Outcome.Closed)]);
            }
        });

    private async Task SendAsync(FuzzMessage[] group)
    {
        using var connection = await Connection.OpenAsync(group[0].Port);
        table.Add(
            group,
            group[0].Kind == FuzzKind.Frames
                ? [await connection.SendAsync(group[0].Bytes)]
                : await connection.CallAsync(
                    [.. group.Select((one, i) => Frames.Call(1 + (2 * i), one.Call.Path, one.Bytes, one.Header))],
                    [.. group.Select(one => one.Call.Ends)]));
    }

    private static IEnumerable<FuzzMessage[]> Groups(IReadOnlyList<FuzzMessage> messages)
    {
        foreach (var message in messages.Where(one => one.Kind == FuzzKind.Frames))
        {
            yield return [message];
        }

        foreach (var port in messages.Where(one => one.Kind != FuzzKind.Frames).GroupBy(one => one.Port))
        {
            List<FuzzMessage> group = [];
            var bytes = 0;
            foreach (var message in port)
            {
                if (group.Count == MaxCalls || (bytes + message.Bytes.Length > MaxBytes && group.Count > 0))
                {
                    yield return [.. group];
                    (group, bytes) = ([], 0);
                }

                group.Add(message);
                bytes += message.Bytes.Length;
            }

            yield return [.. group];
        }
    }
}
