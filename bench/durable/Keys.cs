using System.Diagnostics;
using Google.Protobuf;
using Grpc.Net.Client;
using Vigil.Api;
using Vigil.Sim.Audit;

namespace Vigil.Bench.Durable;

/// <summary>Writes and reads many numbered keys on one member.</summary>
internal sealed class Keys(MemberProcess member) : IDisposable
{
    private const int Writers = 8;

    private readonly GrpcChannel _channel =
        GrpcChannel.ForAddress(member.Url, new GrpcChannelOptions { MaxReceiveMessageSize = null });

    private KV.KVClient Kv => new(_channel);

    /// <summary>Puts keys in scattered order, in transactions of 100; returns the keys per second.</summary>
    /// <param name="count">A multiple of 100, and not of 7919.</param>
    /// <param name="valueBytes">The size of each value.</param>
    public async Task<double> FillAsync(int count, int valueBytes)
    {
        var value = ByteString.CopyFrom(System.Security.Cryptography.RandomNumberGenerator.GetBytes(valueBytes));
        var begin = Stopwatch.GetTimestamp();
        var options = new ParallelOptions { MaxDegreeOfParallelism = Writers };
        await Parallel.ForAsync(0, count / 100, options, async (batch, stop) => await Kv.TxnAsync(
            new TxnRequest
            {
                Success =
                {
                    Enumerable.Range(100 * batch, 100).Select(i => new RequestOp
                    {
                        RequestPut = new PutRequest { Key = KeyOf(i * 7919L % count), Value = value },
                    }),
                },
            },
            cancellationToken: stop));
        return count / Stopwatch.GetElapsedTime(begin).TotalSeconds;
    }

    /// <summary>Reads a page of the keys from one on; returns the milliseconds that it took.</summary>
    public async Task<double> ListAsync(long first, int limit)
    {
        var begin = Stopwatch.GetTimestamp();
        var page = await Kv.RangeAsync(new RangeRequest { Key = KeyOf(first), RangeEnd = End, Limit = limit });
        return page.Kvs.Count == limit && page.Kvs[^1].Key == KeyOf(first + limit - 1)
            ? Stopwatch.GetElapsedTime(begin).TotalMilliseconds
            : throw new InvalidOperationException($"A page of {limit} keys has {page.Kvs.Count}, or other ones.");
    }

    /// <summary>Watches the keys from the first revision for this many events; returns them per second.</summary>
    public async Task<double> CatchUpAsync(int events)
    {
        var begin = Stopwatch.GetTimestamp();
        using var call = new Watch.WatchClient(_channel).Watch();
        await call.RequestStream.WriteAsync(
            new WatchRequest { CreateRequest = new() { Key = KeyOf(0), RangeEnd = End, StartRevision = 1 } });
        for (var left = events; left > 0; left -= call.ResponseStream.Current.Events.Count)
        {
            if (!await call.ResponseStream.MoveNext(CancellationToken.None) || call.ResponseStream.Current.Canceled)
            {
                throw new InvalidOperationException($"The watch ended {left} events early.");
            }
        }

        return events / Stopwatch.GetElapsedTime(begin).TotalSeconds;
    }

    /// <summary>Deletes the first keys, 1,000 at a time, and compacts the history.</summary>
    public async Task FreeAsync(int count)
    {
        var revision = 0L;
        for (var first = 0; first < count; first += 1000)
        {
            var request = new DeleteRangeRequest { Key = KeyOf(first), RangeEnd = KeyOf(first + 1000) };
            revision = (await Kv.DeleteRangeAsync(request)).Header.Revision;
        }

        await Kv.CompactAsync(new CompactionRequest { Revision = revision });
    }

    /// <summary>Begins 1,000 puts a second; returns the 99.9th percentile of their times in milliseconds.</summary>
    public async Task<double> MeasurePutsAsync(int seconds)
    {
        var request = new PutRequest { Key = ByteString.CopyFromUtf8("p"), Value = ByteString.CopyFrom(new byte[256]) };
        var (puts, begin) = (new List<Task<double>>(), Stopwatch.GetTimestamp());
        while (puts.Count < 1000 * seconds)
        {
            await Task.Delay(1);
            while (puts.Count < Stopwatch.GetElapsedTime(begin).TotalMilliseconds)
            {
                puts.Add(PutAsync());
            }
        }

        return (await Task.WhenAll(puts)).Order().ElementAt(puts.Count * 999 / 1000);

        async Task<double> PutAsync()
        {
            var sent = Stopwatch.GetTimestamp();
            await Kv.PutAsync(request);
            return Stopwatch.GetElapsedTime(sent).TotalMilliseconds;
        }
    }

    public void Dispose() => _channel.Dispose();

    private static ByteString End => ByteString.CopyFromUtf8("key0");

    private static ByteString KeyOf(long number) =>
        ByteString.CopyFromUtf8(FormattableString.Invariant($"key/{number:d9}"));
}
