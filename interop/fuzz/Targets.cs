using Google.Protobuf;
using Grpc.Core;
using Vigil.Sim.Audit;

namespace Vigil.Interop.Fuzz;

/// <summary>The members that messages are sent to: a single one, and a cluster of three.</summary>
internal sealed class Targets : IAsyncDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan LogTimeout = TimeSpan.FromMilliseconds(250);

    private readonly Fleet _single;
    private readonly Fleet _cluster;
    private int _round;

    private Targets(string server)
    {
        // A flood of messages makes calls slow, which is not an error.
        var program = ServerProgram.Vigil(server).WithFlags("--warning-unary-request-duration", "1h");
        _single = Fleet.Create(FleetOptions.Temporary(program, members: 1));
        _cluster = Fleet.Create(FleetOptions.Temporary(program, members: 3));
        Members =
        [
            new Target("alone", _single.Processes[0]),
            .. _cluster.Processes.Select(static member => new Target(member.Name, member)),
        ];
    }

    /// <summary>All members; the first is the single one.</summary>
    public IReadOnlyList<Target> Members { get; }

    /// <summary>The id of the cluster of three.</summary>
    public ulong ClusterId { get; private set; }

    /// <summary>Starts all members, and returns once they answer.</summary>
    /// <exception cref="InvalidOperationException">A member doesn't answer.</exception>
    public static async Task<Targets> StartAsync(string server)
    {
        var targets = new Targets(server);
        try
        {
            foreach (var member in targets.Members)
            {
                member.Start();
            }

            foreach (var member in targets.Members)
            {
                var list = await targets.PersistAsync(member, options =>
                    member.Cluster.MemberListAsync(new Api.MemberListRequest { Linearizable = true }, options));
                (targets.ClusterId, member.Id) = (list.Header.ClusterId, list.Header.MemberId);
            }

            return targets;
        }
        catch (RpcException failure)
        {
            await targets.DisposeAsync();
            throw new InvalidOperationException($"{server} does not answer: {failure.Status}", failure);
        }
    }

    /// <summary>Puts and gets through each member, compacts the history, and checks the processes.</summary>
    /// <param name="maxLines">The maximum number of lines that a member may have logged since it started.</param>
    /// <param name="maxBytes">The maximum memory of a member in bytes.</param>
    /// <returns>What is wrong; null if all is well.</returns>
    public async Task<string?> CheckAsync(int maxLines, long maxBytes)
    {
        _round++;
        try
        {
            foreach (var member in Members)
            {
                if (await CheckAsync(member) is { } wrong)
                {
                    return $"{member.Name}: {wrong}";
                }
            }
        }
        catch (RpcException failure)
        {
            return Members.FirstOrDefault(member => member.Ended is not null) is { } ended
                ? $"{ended.Name}: its process ended with {ended.Ended}: {string.Join(" | ", ended.Complaints)}"
                : $"a put or a get was refused for {Timeout.TotalSeconds} s: {failure.Status}";
        }

        // Recent log lines may still be on their way.
        await Task.Delay(LogTimeout);
        foreach (var member in Members)
        {
            var memory = member.Memory;
            member.MaxMemory = Math.Max(member.MaxMemory, memory);
            var wrong = member.Ended is { } code ? $"its process ended with {code}"
                : member.Complaints is [var first, ..] ? $"it logged: {first}"
                : member.Lines > maxLines ? $"it logged {member.Lines} lines, more than {maxLines}"
                : memory > maxBytes ? $"it has {memory >> 20} MiB of memory, more than {maxBytes >> 20}"
                : null;
            if (wrong is not null)
            {
                return $"{member.Name}: {wrong}";
            }
        }

        return null;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var member in Members)
        {
            member.Dispose();
        }

        await _single.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    private async Task<string?> CheckAsync(Target member)
    {
        var put = new Api.PutRequest
        {
            Key = ByteString.CopyFromUtf8($"check/{member.Name}"),
            Value = ByteString.CopyFromUtf8($"{_round}"),
        };
        var written = await PersistAsync(member, options => member.Kv.PutAsync(put, options));
        foreach (var other in member == Members[0] ? [member] : Members.Skip(1))
        {
            var read = await PersistAsync(
                other, options => other.Kv.RangeAsync(new Api.RangeRequest { Key = put.Key }, options));
            if (read.Kvs is not [var pair] || pair.Value != put.Value)
            {
                return $"{put.Value.ToStringUtf8()} was put, and {other.Name} has {read}";
            }
        }

        var compaction = new Api.CompactionRequest { Revision = written.Header.Revision };
        try
        {
            await PersistAsync(member, options => member.Kv.CompactAsync(compaction, options));
        }
        catch (RpcException failure) when (failure.StatusCode == StatusCode.OutOfRange)
        {
            // A fuzzed message has compacted this revision already.
        }

        return null;
    }

    /// <summary>Retries a call, since the leader may legitimately have changed.</summary>
    private async Task<T> PersistAsync<T>(Target member, Func<CallOptions, AsyncUnaryCall<T>> call)
    {
        var last = DateTime.UtcNow + Timeout;
        while (true)
        {
            try
            {
                using var running = call(new CallOptions(deadline: last).WithWaitForReady());
                return await running.ResponseAsync;
            }
            catch (RpcException failure) when (IsPassing(failure) && DateTime.UtcNow < last && member.Ended is null)
            {
                await Task.Delay(100);
            }
        }
    }

    private static bool IsPassing(RpcException failure) => failure.StatusCode is StatusCode.Unavailable
        || failure.Status.Detail.Contains("timed out", StringComparison.Ordinal);
}
