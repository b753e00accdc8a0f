using Grpc.Core;
using Grpc.Net.Client;
using Vigil.Api;
using Vigil.Client;
using Vigil.Sim.Etcd;
using Xunit;

namespace Vigil.Tests.Etcd.Consumers;

/// <summary>Copies of the prefix c/ that each mishandle one variation of the store or one fault.</summary>
/// <param name="hasBug">Whether the copies have their bugs.</param>
internal abstract class ProductionCases(bool hasBug)
{
    private static readonly KeySelector Prefix = KeySelector.Prefix("c/");

    private readonly SortedDictionary<string, string> _copy = new(StringComparer.Ordinal);

    /// <summary>The last revision in the copy; 0 if the keys must be listed. It survives a crash.</summary>
    private long _position;

    [EtcdProperty]
    public Task SavesPositionFirst(SimEtcd etcd, [Keys("c/")] EtcdScript script) =>
        FollowAsync(etcd, script, async (app, response) =>
        {
            _position = hasBug ? response.Events[^1].Kv.ModRevision : _position;
            await Task.Delay(TimeSpan.FromMilliseconds(200), app.Clock);
            Apply(response.Events);
        });

    [EtcdProperty]
    public Task ResumesAfterHeader(SimEtcd etcd, [Keys("c/")] EtcdScript script) =>
        FollowAsync(etcd, script, (_, response) =>
        {
            Apply(response.Events);
            _position = hasBug ? response.Header.Revision : _position;
            return Task.CompletedTask;
        });

    [EtcdProperty]
    public Task NeedsPreviousValue(SimEtcd etcd, [Keys("c/")] EtcdScript script) =>
        FollowAsync(etcd, script, (_, response) =>
        {
            Apply(response.Events.Where(change => !hasBug || change.Kv.Version > 0 || change.PrevKv is not null));
            return Task.CompletedTask;
        });

    [EtcdProperty]
    public Task LimitsEventsPerSecond(SimEtcd etcd, [Keys("c/")] EtcdScript script)
    {
        Dictionary<long, int> responsesBySecond = [];
        return FollowAsync(etcd, script, (app, response) =>
        {
            var second = app.Clock.GetUtcNow().ToUnixTimeSeconds();
            var count = responsesBySecond[second] = responsesBySecond.GetValueOrDefault(second) + 1;
            Apply(hasBug && count > 16 ? [] : response.Events);
            return Task.CompletedTask;
        });
    }

    [EtcdProperty]
    public Task OmitsSeparator(SimEtcd etcd, [Keys("c/")] EtcdScript script) =>
        FollowAsync(etcd, script, keys: hasBug ? KeySelector.Prefix("c") : Prefix);

    [EtcdProperty]
    public Task TakesEmptyForDeleted(SimEtcd etcd, [Keys("c/")] EtcdScript script) =>
        FollowAsync(etcd, script, (_, response) =>
        {
            Apply(response.Events.Select(change => hasBug && change.Kv.Value.IsEmpty
                ? new Event { Type = Event.Types.EventType.Delete, Kv = change.Kv }
                : change));
            return Task.CompletedTask;
        });

    [EtcdProperty(Faults = EtcdFaults.All | EtcdFaults.Restore)]
    public Task ResumesAfterRestore(SimEtcd etcd, [Keys("c/")] EtcdScript script) =>
        FollowAsync(etcd, script, listsAfterFailure: !hasBug);

    [EtcdProperty(OnMachines = true, Members = 1)]
    public Task SendsNoPings(SimEtcd etcd, [Keys("c/")] EtcdScript script)
    {
        var pings = hasBug ? Timeout.InfiniteTimeSpan : TimeSpan.FromSeconds(10);
        return FollowAsync(etcd, script, connect: app => GrpcChannel.ForAddress(
            app.Urls[0],
            new GrpcChannelOptions
            {
                HttpHandler = new SocketsHttpHandler { KeepAlivePingDelay = pings, KeepAlivePingTimeout = pings },
                MaxReconnectBackoff = TimeSpan.FromSeconds(5),
            }).CreateCallInvoker());
    }

    [EtcdProperty]
    public async Task LogsInOnce(SimEtcd etcd, [Keys("c/")] EtcdScript script)
    {
        await etcd.StartClient("admin", static async app =>
        {
            await app.Client.AddUserAsync("root", "example", default);
            await app.Client.GrantRoleAsync("root", "root", default);
            await app.Client.EnableAuthAsync(default);
        }).Completion;
        string? token = null;
        await CheckAsync(etcd, script, app => RepeatAsync(app, async () =>
        {
            var login = new AuthenticateRequest { Name = "root", Password = "example" };
            var options = new CallOptions(deadline: DeadlineOf(app));
            if (token is null || !hasBug)
            {
                token = (await new Auth.AuthClient(app.Invoker).AuthenticateAsync(login, options)).Token;
            }

            await ListAsync(app.Invoker, Prefix, options.WithHeaders([new("token", token)]));
            await Task.Delay(TimeSpan.FromSeconds(4), app.Clock);
        }));
    }

    [EtcdProperty(Members = 3)]
    public async Task GivesUpWithoutSpace(SimEtcd etcd)
    {
        var writer = etcd.StartClient("app", app => RepeatAsync(app, async () =>
        {
            try
            {
                await app.Client.PutAsync("beat", "1", default);
            }
            catch (RpcException failure) when (hasBug && EtcdErrors.NoSpace.Is(failure))
            {
                Assert.Fail("The program ends at the first rejection.");
            }
        }));
        await etcd.RunAsync();
        var revision = etcd.Revision;
        await etcd.SettleAsync();
        Assert.True(writer.IsAlive && etcd.Revision > revision);
    }

    private static DateTime DeadlineOf(EtcdApp app) => app.Clock.GetUtcNow().UtcDateTime.AddSeconds(5);

    private static async Task RepeatAsync(EtcdApp app, Func<Task> attempt)
    {
        while (true)
        {
            try
            {
                await attempt();
            }
            catch (Exception failure) when (failure is RpcException or HttpRequestException or IOException)
            {
                app.Process.Note($"retries after {failure.GetType().Name}");
            }

            await Task.Delay(TimeSpan.FromSeconds(1), app.Clock);
        }
    }

    private async Task CheckAsync(SimEtcd etcd, EtcdScript script, Func<EtcdApp, Task> program)
    {
        etcd.StartClient("app", program);
        await etcd.RunAsync(script);
        await etcd.SettleAsync();
        Assert.Equal(etcd.Contents("c/"), _copy);
    }

    private Task FollowAsync(
        SimEtcd etcd,
        EtcdScript script,
        Func<EtcdApp, WatchResponse, Task>? handle = null,
        KeySelector? keys = null,
        Func<EtcdApp, CallInvoker>? connect = null,
        bool listsAfterFailure = false) => CheckAsync(etcd, script, app =>
        {
            var (invoker, range) = (connect?.Invoke(app) ?? app.Invoker, keys ?? Prefix);
            return RepeatAsync(app, async () =>
            {
                if (_position == 0 || listsAfterFailure)
                {
                    await ListAsync(invoker, range, new CallOptions(deadline: DeadlineOf(app)));
                }

                using var call = new Watch.WatchClient(invoker).Watch([new("hasleader", "true")]);
                var watch = new WatchCreateRequest { Key = range.Key, RangeEnd = range.RangeEnd, PrevKv = true };
                watch.StartRevision = _position + 1;
                await call.RequestStream.WriteAsync(new WatchRequest { CreateRequest = watch });
                while (await call.ResponseStream.MoveNext(default) && !call.ResponseStream.Current.Canceled)
                {
                    await HandleAsync(app, call.ResponseStream.Current, handle);
                }

                _position = 0;
            });
        });

    private async Task HandleAsync(EtcdApp app, WatchResponse response, Func<EtcdApp, WatchResponse, Task>? handle)
    {
        if (response.Events.Count == 0)
        {
            return;
        }

        if (handle is null)
        {
            Apply(response.Events);
        }
        else
        {
            await handle(app, response);
        }
    }

    private async Task ListAsync(CallInvoker invoker, KeySelector keys, CallOptions options)
    {
        var request = new RangeRequest { Key = keys.Key, RangeEnd = keys.RangeEnd };
        var list = await new KV.KVClient(invoker).RangeAsync(request, options);
        _copy.Clear();
        Apply(list.Kvs.Select(static kv => new Event { Kv = kv }));
        _position = list.Header.Revision;
    }

    private void Apply(IEnumerable<Event> changes)
    {
        foreach (var change in changes)
        {
            _position = change.Kv.ModRevision;
            if (change.Type == Event.Types.EventType.Delete)
            {
                _copy.Remove(change.Kv.Key.ToStringUtf8());
            }
            else
            {
                _copy[change.Kv.Key.ToStringUtf8()] = change.Kv.Value.ToStringUtf8();
            }
        }
    }
}

/// <summary>The copies with their bugs.</summary>
internal sealed class BuggyCopies() : ProductionCases(hasBug: true);

/// <summary>The copies without their bugs.</summary>
internal sealed class CorrectedCopies() : ProductionCases(hasBug: false);
