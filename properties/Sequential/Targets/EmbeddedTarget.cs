using Microsoft.Extensions.Time.Testing;
using Vigil.Client.Caching;
using Vigil.Core;
using Vigil.Embedded;
using Vigil.Model;
using Vigil.Replica;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Suites;
using Vigil.Sim.Testing;
using Vigil.Storage;

namespace Vigil.Properties.Sequential.Targets;

/// <summary>Calls a <see cref="VigilStore"/>, in memory or on a simulated disk.</summary>
internal sealed class EmbeddedTarget(SimWorld world, SequentialCase test, ModelStore model, List<object> usedOptions)
    : Target
{
    /// <summary>Advances only in a wait, so that no automatic compaction runs beside a request.</summary>
    private readonly FakeTimeProvider _clock = new();

    /// <summary>The last revision at each earlier time of the clock.</summary>
    private readonly List<(DateTimeOffset Time, long Revision)> _revisions = [];


    /// <summary>The compacted revisions during a wait. The model may get the writes of that wait only later.</summary>
    private readonly List<long> _compactions = [];
    private readonly DiskImage _disk = new("embedded");
    private StoreEngine _engine = null!;

    public VigilStore Api { get; private set; } = null!;

    public override WatchableStore Store => _engine.Store;

    public override async Task OpenAsync()
    {
        var options = VigilStoreOptions.Checked(new VigilStoreOptions
        {
            TimeProvider = _clock,
            Limits = test.ToStoreOptions(),
            RetainFor = test.RetainFor,
            RetainRevisions = test.RetainRevisions,
        });
        usedOptions.Add(options);
        var environment = new StoreEnvironment(world.Clock, world.Test, world.Test)
        {
            Node = test.SnapshotAfterBytes is { } bytes ? new NodeOptions { SnapshotAfterBytes = bytes } : new(),
            Storage = new StorageOptions
            {
                SegmentBytes = 1 << 20,
                FillBytes = 4_096,
                ReadDisk = static () => (Free: 1L << 40, Total: 1L << 40),
            },
        };
        _engine = test.Target == TargetKind.EmbeddedOnDisk
            ? await StoreEngine.OpenAsync(new SimDisk(world.Test, _disk), options, environment, CancellationToken.None)
            : StoreEngine.CreateInMemory(options, environment);
        Api = new VigilStore(_engine);
        await world.SettleAsync();
    }

    public override async Task<Response> SendAsync(Request request)
    {
        try
        {
            switch (request)
            {
                case LeaseGrantRequest grant:
                    var lease = await Api.GrantLeaseAsync(TimeSpan.FromSeconds(grant.Seconds));
                    return new LeaseGrantResponse(Api.CurrentRevision, lease.Id, lease.Seconds);
                case LeaseKeepAliveRequest renewal:
                    var timeToLive = await Api.KeepLeaseAliveOnceAsync(renewal.Id);
                    return new LeaseKeepAliveResponse(Api.CurrentRevision, (long)timeToLive.TotalSeconds);
                case LeaseRevokeRequest revoke:
                    return new LeaseRevokeResponse((await Api.RevokeLeaseAsync(revoke.Id)).Revision);
                default:
                    return await EmbeddedCaller.SendAsync(Api, request, CancellationToken.None);
            }
        }
        catch (StoreException rejected)
        {
            return rejected.Error.ToModel();
        }
    }

    public override Task WatchAsync(WatchRequest request, Step.Watch step)
    {
        var reader = new EmbeddedReader(world, this, model, step.Borrows, usedOptions)
        {
            PassesPosition = step.PassesPosition,
        };
        Readers.Add(reader);
        reader.Start(request, step.SavesCursor);
        return Task.CompletedTask;
    }

    public override Task CacheAsync(Model.KeyRange range)
    {
        var keys = new WatchRequest(range).ToEmbedded().Range;
        var reader = new CacheReader(world, model, range, handler => RangeCache.OpenAsync(Api, keys, handler));
        Readers.Add(reader);
        return reader.StartAsync();
    }

    public override async Task RestartAsync()
    {
        if (test.Target == TargetKind.EmbeddedOnDisk)
        {
            await Api.DisposeAsync();
            await CheckReadOnlyAsync();
            await OpenAsync();
            FollowRetention();
        }

        await DisconnectAsync();
    }

    public override async Task WaitAsync(int seconds)
    {
        var ticks = Math.Min(seconds, 20);
        for (var i = 0; i < ticks; i++)
        {
            _revisions.Add((_clock.GetUtcNow(), Api.CurrentRevision));
            _clock.Advance(TimeSpan.FromSeconds(seconds) / ticks);
            await world.Delay(TimeSpan.FromMilliseconds(100));
            _compactions.Add(Api.CompactRevision);
        }
    }

    /// <summary>Waits for the compaction that a write may start.</summary>
    public override async Task AfterRequestAsync()
    {
        if (test.RetainRevisions is not null)
        {
            await world.Delay(TimeSpan.FromMilliseconds(1));
            FollowRetention();
        }
    }

    public override void AfterStep()
    {
        base.AfterStep();
        FollowRetention();
    }

    /// <summary>Opens the closed store as read-only. It must have the model's keys and history.</summary>
    private async Task CheckReadOnlyAsync()
    {
        var options = _engine.Options with { ReadOnly = true };
        usedOptions.Add(options);
        var log = new ReadOnlyLog(new SimDisk(world.Test, _disk), held: null);
        var environment = new StoreEnvironment(world.Clock, world.Test, world.Test);
        _engine = await StoreEngine.OpenReadOnlyAsync(log, options, environment, CancellationToken.None);
        await using var store = Api = new VigilStore(_engine);
        FollowRetention();
        await new StoreRunner(this, model, Fail).CheckContentsAsync();
    }

    /// <summary>Applies an automatic compaction to the model, if the retention options permit it.</summary>
    private void FollowRetention()
    {
        var (actual, expected) = (Api.CompactRevision, model.State.CompactRevision);
        var permitted = test.RetainFor is { } period
            ? _revisions.FindLast(sample => sample.Time <= _clock.GetUtcNow() - period).Revision
            : (model.State.Revision - test.RetainRevisions) ?? 0;
        if (actual < expected || actual > Math.Max(expected, permitted))
        {
            throw new BrokenException(
                $"The compacted revision changed from {expected} to {actual}, but retention permits {permitted}.");
        }

        _compactions.Add(actual);
        _compactions.ForEach(revision => model.Apply(new CompactRequest(revision)));
        _compactions.Clear();
    }
}
