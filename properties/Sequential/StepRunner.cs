using System.Diagnostics;
using Vigil.Model;
using Vigil.Properties.Sequential.Targets;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Suites;

namespace Vigil.Properties.Sequential;

/// <summary>Runs the steps of a case on a target. Then it reads all keys and watches, and looks for leaks.</summary>
internal sealed class StepRunner(Target target, ModelStore model, SequentialResult result)
{
    /// <summary>Longer than any case, in seconds.</summary>
    private const long LongTimeToLive = 1_000_000;

    /// <summary>More responses than a reader gets in any case.</summary>
    private const int MaxResponses = 1_000_000;

    private readonly StoreRunner _requests =
        new(target, model, Target.Fail) { AfterRequest = target.AfterRequestAsync };
    private readonly Queue<long> _leases = [];
    private int _values;

    public async Task RunAsync(IEnumerable<Step> steps)
    {
        await target.OpenAsync();
        foreach (var step in steps)
        {
            await RunAsync(step);
            target.AfterStep();
            result.Stats.Add(target.Store.ReadStats());
        }

        await ForReadersAsync(0, DrainAsync);
        await _requests.CheckContentsAsync();
        await ForReadersAsync(0, reader => reader.CloseAsync());
        await target.WaitAsync(seconds: 1);
        LeakCheck.CheckStores([target.Store], Target.Fail);
        MemoryCheck.Check(target.Store, hasRested: false, Target.Fail);
    }

    /// <returns>Whether the reader has become idle.</returns>
    private static async Task<bool> ReadAsync(IWatchReader reader, int responses)
    {
        for (; responses > 0; responses--)
        {
            if (!await reader.ReadAsync())
            {
                return true;
            }
        }

        return false;
    }

    private static async Task DrainAsync(IWatchReader reader)
    {
        if (!await ReadAsync(reader, MaxResponses))
        {
            throw new BrokenException($"A watch still has work after {MaxResponses} reads.");
        }
    }

    private Task RunAsync(Step step) => step switch
    {
        Step.Write write => WriteAsync(write),
        Step.Delete(var keys, var prevKv) => SendAsync(new DeleteRangeRequest(keys.ToRange()) { PrevKv = prevKv }),
        Step.Get(var keys, var at) => SendAsync(new RangeRequest(keys.ToRange()) { Revision = at.In(model.State) }),
        Step.Send send => SendAsync(send),
        Step.Revoke => _requests.SendAsync(new LeaseRevokeRequest(_leases.TryDequeue(out var lease) ? lease : -1)),
        Step.Expire when target is CoreTarget => Task.CompletedTask,
        Step.Expire expire => new ExpiryScenario(target, model, _requests).RunAsync(expire),
        Step.Compact compact => _requests.SendAsync(new CompactRequest(compact.At.In(model.State))),
        Step.Scrub scrub => ScrubAsync(scrub),
        Step.Snapshot => _requests.SendAsync(new RangeRequest(KeyRange.All), target.ReadCopyAsync),
        Step.Watch watch => WatchAsync(watch),
        Step.Cache cache => target.CacheAsync(cache.Keys.ToRange()),
        Step.Read read => ForReadersAsync(read.Reader, reader => ReadAsync(reader, read.Responses)),
        Step.RequestProgress progress => ForReadersAsync(progress.Reader, reader => reader.RequestProgressAsync()),
        Step.Resume resume => ForReadersAsync(resume.Reader, reader => reader.ResumeAsync()),
        Step.Cancel cancel => target.CancelAsync(cancel),
        Step.Disconnect => target.DisconnectAsync(),
        Step.Restart => target.RestartAsync(),
        Step.Wait wait => target.WaitAsync(wait.Seconds),
        Step.Interrupt interrupt => InterruptAsync(interrupt),
        _ => throw new UnreachableException($"Unknown step: {step}."),
    };

    private async Task WriteAsync(Step.Write step)
    {
        var lease = 0L;
        if (step.HasLease)
        {
            lease = await target.GrantAsync(_requests, LongTimeToLive);
            _leases.Enqueue(lease);
        }

        var send = target.SendInBurstAsync;
        var writes = Enumerable.Range(0, step.Count).Select(i => step.Keys.KeyAt(i * (step.Skips + 1))).Index();
        var requests = step.TxnSize == 0 ? writes.Select(ToRequest) : writes.Chunk(step.TxnSize).Select(ToTxn);
        foreach (var (index, request) in requests.Index())
        {
            await _requests.SendAsync(request, send);
            if (IsDue(index, step.ReadsEvery))
            {
                await ForReadersAsync(1, reader => reader.ReadAsync());
            }
        }

        KvRequest ToTxn((int Index, Blob Key)[] batch) =>
            new TxnRequest { Success = [.. batch.DistinctBy(write => write.Key).Select(ToRequest)] };

        KvRequest ToRequest((int Index, Blob Key) write) => IsDue(write.Index, step.DeletesEvery)
            ? new DeleteRangeRequest(KeyRange.Of(write.Key))
            : new PutRequest(write.Key, NewValue(step.ValueBytes)) { Lease = lease };

        static bool IsDue(int index, int period) => period > 0 && (index + 1) % period == 0;
    }

    /// <summary>Repeats a unique text, so that a value differs from all others in every part.</summary>
    private Blob NewValue(int minBytes)
    {
        var text = Blob.Utf8($"v{++_values}");
        var value = new byte[Math.Max(minBytes, text.Length)];
        text.Span.CopyTo(value);
        for (var filled = text.Length; filled < value.Length; filled *= 2)
        {
            Array.Copy(value, 0, value, filled, Math.Min(filled, value.Length - filled));
        }

        return Blob.Wrap(value);
    }

    private async Task SendAsync(Step.Send step)
    {
        var random = new WorkloadRandom(new ChoiceStream(new RandomWalk((ulong)step.Seed)));
        for (var i = 0; i < step.Count; i++)
        {
            var generator = new RequestGenerator(random, model.State, step.Keys, _leases.LastOrDefault())
            {
                HasNamespace = target.Prefix.Length > 0,
            };
            await SendAsync(generator.Generate());
        }
    }

    private Task<Response> SendAsync(KvRequest request)
    {
        result.UsedOptions.Add(request.ToOp());
        return _requests.SendAsync(request);
    }

    private Task ScrubAsync(Step.Scrub step)
    {
        var hasMore = true;
        for (var call = 0; call < step.Calls && hasMore; call++)
        {
            hasMore = target.Store.Scrub(step.Revisions);
        }

        return Task.CompletedTask;
    }

    private async Task WatchAsync(Step.Watch step)
    {
        var start = step.From?.In(model.State) ?? 0;
        for (var i = 0; i < step.Count; i++)
        {
            var keys = step.Keys with { First = step.Keys.First + (i * step.Shift) };
            await target.WatchAsync(step.Options with { Range = keys.ToRange(), StartRevision = start }, step);
        }
    }

    private async Task ForReadersAsync(int number, Func<IWatchReader, Task> action)
    {
        var readers = target.Readers;
        readers.RemoveAll(reader => reader.HasEnded);
        foreach (var reader in number == 0 || readers.Count == 0 ? readers : [readers[(number - 1) % readers.Count]])
        {
            await action(reader);
        }
    }

    /// <remarks>Only for <see cref="CoreTarget"/>, whose steps complete synchronously.</remarks>
    private Task InterruptAsync(Step.Interrupt step)
    {
        var releases = 0;
        _requests.Interrupt(target.Store, () => Run(step.Outer), () =>
        {
            if (++releases % step.Every == 0 && releases <= step.Every * step.Times)
            {
                result.WasInterrupted = true;
                Array.ForEach(step.Others, Run);
            }
        });
        return Task.CompletedTask;

        void Run(Step one) => RunAsync(one).GetAwaiter().GetResult();
    }
}
