using System.Buffers;
using Microsoft.AspNetCore.Connections;
using Vigil.Seams;

namespace Vigil.Server.Hosting.Http2;

/// <summary>Identifies the protocol of a connection by its first bytes, which stay unread.</summary>
internal static class FirstBytes
{
    /// <summary>The time in which a client has to send its first bytes.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <summary>Whether the client begins with a prefix; null if it disconnected or took too long.</summary>
    public static async Task<bool?> AreAsync(ConnectionContext connection, byte[] prefix, TimeProvider time)
    {
        using var timeout = LongTimers.CancelAfter(Timeout, time);
        using var ending =
            CancellationTokenSource.CreateLinkedTokenSource(connection.ConnectionClosed, timeout.Token);
        var input = connection.Transport.Input;
        try
        {
            while (true)
            {
                var result = await input.ReadAsync(ending.Token);
                var start = result.Buffer.Slice(0, Math.Min(prefix.Length, result.Buffer.Length)).ToArray();
                var isLike = prefix.StartsWith(start);
                if (start.Length == prefix.Length || !isLike)
                {
                    input.AdvanceTo(result.Buffer.Start);
                    return isLike;
                }

                input.AdvanceTo(result.Buffer.Start, result.Buffer.End);
                if (result.IsCompleted)
                {
                    return null;
                }
            }
        }
        catch (Exception e) when (e is OperationCanceledException or ConnectionAbortedException or IOException)
        {
            return null;
        }
    }
}
