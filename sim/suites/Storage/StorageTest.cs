using Vigil.Raft;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;
using Vigil.Storage;

namespace Vigil.Sim.Suites;

/// <summary>
/// One random history of a store. It is opened repeatedly to append, replace, save, install and compact; the process
/// is killed between any two steps, crashes keep any part of the unsynced writes, disks fail and files are damaged.
/// After each restart the recovered state is checked.
/// </summary>
internal sealed class StorageTest
{
    /// <summary>The mark that an existing store was opened and checked.</summary>
    public const string Opened = nameof(Opened);

    private const int MaxLives = 6;

    private readonly SimWorld _world;
    private readonly DiskImage _image = new("disk");
    private readonly DiskDamage _damage;
    private readonly StorageModel _truth = new();
    private readonly ForeignFiles _strange;

    /// <summary>
    /// Whether the history has no damage and no foreign files. Some states are only reached by several crashes in a
    /// row.
    /// </summary>
    private readonly bool _isDamageFree;
    private bool _readsFail;

    private StorageTest(SimWorld world)
    {
        _world = world;
        _damage = new DiskDamage(_image, Below);
        _strange = new ForeignFiles(_image, Below);
        _isDamageFree = Below("spared", 2) == 0;
    }

    /// <summary>Runs one execution.</summary>
    public static async Task RunAsync(SimWorld world)
    {
        var test = new StorageTest(world);
        foreach (var _ in world.Repeat("life", 2 + test.Below("lives", MaxLives - 1)))
        {
            await test.LiveAsync(1 + test.Below("steps", 160));
        }

        await test.LiveAsync(int.MaxValue);
    }

    /// <summary>A process whose reads fail seldom gets past its start, so another one follows it.</summary>
    private async Task LiveAsync(int steps)
    {
        do
        {
            await LiveOnceAsync(steps);
        }
        while (_readsFail);
    }

    /// <summary>Runs a process until it ends or has taken so many steps, and then harms its disk.</summary>
    private async Task LiveOnceAsync(int steps)
    {
        if (Below("faulty", 4) == 3)
        {
            _image.Faults = new DiskFaults
            {
                FailReadPercent = Chance("reads fail", 50) ? 8 : 0,
                FailSyncPercent = 6,
                FailWritePercent = 2,
                SlowSyncPercent = 5,
                CapacityBytes = Below("full", 3) == 2 ? _image.UsedBytes + Below("room", 4000) : null,
            };
        }

        _readsFail = _image.Faults.FailReadPercent > 0;
        _damage.Observe();
        _world.Note($"the store starts with the files [{string.Join(", ", _image.Names)}]");
        await RunProcessAsync(steps);
        _image.Faults = DiskFaults.None;
        if (Below("crash", 3) > 0)
        {
            _image.Crash(_world.Scheduler.Choices);
            _world.Note("the machine loses its power");
        }

        _strange.Check();
        if (_isDamageFree)
        {
            return;
        }

        if (_truth.IsCreated && Below("strange", 4) == 3)
        {
            _strange.Add();
        }

        if (!_damage.IsDamaged && Below("rot", 2) == 1)
        {
            _damage.Strike();
            _world.Note($"files are damaged: {_damage.Named ?? "any"}");
        }
    }

    private async Task RunProcessAsync(int steps)
    {
        var process = _world.Scheduler.NewProcess("member");
        process.OnFailure = (task, failure) =>
        {
            // A process whose disk fails ends.
            if (failure is not IOException)
            {
                _world.Threw(process.Name, task, failure);
            }
        };
        var main = process.Spawn("main", () => MainAsync(process));
        var ended = new TaskCompletionSource();
        _world.Scheduler.OnStep = _ =>
        {
            if (steps-- == 0 || main.IsCompleted || !process.IsAlive)
            {
                _world.Scheduler.OnStep = null;
                _world.Log(process.Name, main.IsCompleted ? "exits" : "FAULT is killed");
                process.Kill();
                ended.SetResult();
            }
        };
        await ended.Task;
    }

    private async Task MainAsync(SimProcess process)
    {
        var disk = new SimDisk(process, _image);
        var isSmall = Below("scale", 2) == 1;
        var options = new StorageOptions
        {
            SegmentBytes = 600 << Below("segment", 3),
            FillBytes = 600 * Below("fill", 2),
            Scale = isSmall ? StorageScale.Small : StorageScale.Default,
        };
        // Creating a store takes few steps and happens only once in most histories, so kill it more often.
        if (Below("killed", 4) >= (_truth.IsCreated ? 3 : 2))
        {
            _ = process.Spawn(
                "kill", () => StorageUser.KillSoonAsync(process, Below, maxSteps: _truth.IsCreated ? 40 : 15));
        }

        using var store = await BeginAsync(disk, options);
        if (store is null)
        {
            return;
        }

        var user = new StorageUser(store, process, _image, _truth, Below)
        {
            IsSplit = isSmall,
            Log = text => _world.Log(process.Name, text),
        };
        await user.RunAsync(Below("operations", 14));
    }

    private async Task<LogStore?> BeginAsync(SimDisk disk, StorageOptions options)
    {
        var dump = Below("dump", 3) == 2 ? await LogListing.ReadAsync(disk) : null;
        try
        {
            if (await LogOpener.IdentityAsync(disk) is { } identity)
            {
                Check(identity == StorageModel.Identity || _damage.IsDamaged, "it has another identity");
                if (Chance("creates again", 5))
                {
                    await ConcurrentOpens.CreateAsync(disk, options);
                }

                var (store, recovered) = await LogOpener.OpenAsync(disk, StorageModel.Identity, options);
                _world.Reach(Opened);
                Check(_damage.Forbidden is null, $"{_damage.Forbidden} is accepted");
                _truth.Compare(recovered, _damage.WasDamaged, _damage.HasLost);
                Check(!_image.Names.Any(_strange.IsLeftover), "files left by a crash are kept");
                Check(dump?.Difference(recovered, _damage.WasDamaged));
                _damage.Rest();
                await ConcurrentOpens.TryAsync(disk, options, Below);
                return store;
            }

            Check(!_truth.IsCreated || (_damage.HasLost && _truth.IsUnused), "a created store is missing");
            _damage.Rest();
            return await CreateAsync(disk, options);
        }
        catch (StorageException refused)
        {
            Check(_damage.IsDamaged, $"the state after a crash is rejected: {refused.Message}");
            Check(_damage.IsUnchanged(), $"a rejection changed something: {refused.Message}");
            Check(
                _damage.Named is not { } name || refused.Message.Contains(name, StringComparison.Ordinal),
                $"{_damage.Named} is damaged, but the error names something else: {refused.Message}");
            Check(
                dump?.ShowsDamage != false
                || (_damage.Named is null && !refused.Message.Contains("middle", StringComparison.Ordinal)),
                $"damage is rejected, but not listed: {refused.Message}");
            await CheckRefusedAgainAsync(disk, options, refused);
            _damage.Heal();
            return null;
        }
    }

    /// <summary>
    /// Checks that a second attempt gets the same error, so a failed open must not keep the directory locked.
    /// </summary>
    private static async Task CheckRefusedAgainAsync(SimDisk disk, StorageOptions options, StorageException refused)
    {
        try
        {
            (await LogOpener.OpenAsync(disk, StorageModel.Identity, options)).Store.Dispose();
        }
        catch (StorageException again) when (again.Message == refused.Message)
        {
            return;
        }
        catch (StorageException again)
        {
            throw new BrokenException($"rejected as {refused.Message}, and then as {again.Message}");
        }

        throw new BrokenException($"rejected, and then accepted: {refused.Message}");
    }

    private async Task<LogStore> CreateAsync(SimDisk disk, StorageOptions options)
    {
        var founding = Below("founding", 2) == 0
            ? null : _truth.NewSnapshot(1 + Below("index", 3), 1, Below("bytes", 900));
        var hard = new HardState(1, 1, founding?.Index ?? 0);
        _truth.Begin(new StorageState(hard, founding?.Index ?? 0, founding?.Term ?? 0, []));
        var store = await LogOpener.CreateAsync(disk, StorageModel.Identity, hard, founding, options);
        _truth.Created();
        return store;
    }

    private int Below(string site, int bound) => _world.Choose(site, bound);

    private bool Chance(string site, int percent) =>
        _world.Scheduler.Choices.Chance(ChoiceKind.Workload, site, percent);

    private static void Check(bool holds, string what) => Check(holds ? null : what);

    private static void Check(string? broken)
    {
        if (broken is not null)
        {
            throw new BrokenException(broken);
        }
    }
}
