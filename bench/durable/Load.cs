using System.Buffers.Binary;
using System.ComponentModel;
using System.Globalization;
using System.Text.RegularExpressions;
using CliWrap;
using CliWrap.Buffered;
using Google.Protobuf;
using Vigil.Api;
using Vigil.Sim.Audit;

namespace Vigil.Bench.Durable;

/// <summary>
/// Puts with <c>h2load</c> (Debian's nghttp2-client), a client that leaves most of the processor time to the members.
/// </summary>
internal static partial class Load
{
    private const int Seconds = 3;
    private const int MaxConnections = 6;

    /// <summary>
    /// Puts for a while with this many clients, distributed over the members, each waiting for its answers.
    /// </summary>
    /// <returns>
    /// The number of answers, and the time they took. The caller must check that the puts were applied.
    /// </returns>
    public static async Task<(int Count, TimeSpan Elapsed)> PutAsync(
        Cluster cluster, int clients, int valueBytes)
    {
        var members = cluster.Members;
        var shares = members.Select((member, i) =>
            (member, clients: (clients / members.Count) + (i < clients % members.Count ? 1 : 0)));
        var runs = await Task.WhenAll(shares.Where(share => share.clients > 0)
            .Select(share => RunAsync(cluster, share.member, share.clients, valueBytes)));
        return (runs.Sum(run => run.Count), runs.Max(run => run.Elapsed));
    }

    private static async Task<(int Count, TimeSpan Elapsed)> RunAsync(
        Cluster cluster, MemberProcess member, int clients, int valueBytes)
    {
        var body = Path.Combine(cluster.Folder, $"put-{member.Name}");
        await File.WriteAllBytesAsync(body, Frame(new PutRequest
        {
            Key = ByteString.CopyFromUtf8($"put/{member.Name}"),
            Value = ByteString.CopyFromUtf8(new string('v', valueBytes)),
        }));
        var connections = Enumerable.Range(1, MaxConnections).Last(count => clients % count == 0);
        string[] arguments =
        [
            "-t1", $"-c{connections}", $"-m{clients / connections}", $"-D{Seconds}", "-d", body,
            "-H", "content-type: application/grpc", "-H", "te: trailers",
            .. cluster.Token is { } token ? ["-H", $"token: {token}"] : Array.Empty<string>(),
            $"{cluster.SecureUrl ?? member.Url}/etcdserverpb.KV/Put",
        ];
        var printed = await PrintedAsync(arguments);
        var count = Number(Succeeded().Match(printed), printed);
        return ((int)count, TimeSpan.FromSeconds(Number(Finished().Match(printed), printed)));
    }

    private static async Task<string> PrintedAsync(string[] arguments)
    {
        try
        {
            var h2load = new Command("h2load").WithArguments(arguments).WithValidation(CommandResultValidation.None);
            return (await h2load.WithStandardErrorPipe(PipeTarget.ToDelegate(Console.Error.WriteLine))
                .ExecuteBufferedAsync()).StandardOutput;
        }
        catch (Win32Exception e)
        {
            throw new InvalidOperationException("h2load can't be started: apt install nghttp2-client.", e);
        }
    }

    private static double Number(Match match, string printed) => match.Success
        ? double.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture)
        : throw new InvalidOperationException($"h2load did not say how many:\n{printed}");

    /// <summary>A gRPC frame: an uncompressed flag, the length, and the message.</summary>
    private static byte[] Frame(PutRequest message)
    {
        var frame = new byte[5 + message.CalculateSize()];
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(1), frame.Length - 5);
        message.WriteTo(frame.AsSpan(5));
        return frame;
    }

    [GeneratedRegex(@"(\d+) succeeded")]
    private static partial Regex Succeeded();

    [GeneratedRegex(@"finished in ([\d.]+)s")]
    private static partial Regex Finished();
}
