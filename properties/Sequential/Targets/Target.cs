using Vigil.Core;
using Vigil.Model;
using Vigil.Sim.Harness;
using Vigil.Sim.Suites;

namespace Vigil.Properties.Sequential.Targets;

/// <summary>Adapts an API to the steps of a sequential case.</summary>
internal abstract class Target : IStoreTarget
{
    private long _leases;

    /// <summary>The store behind the API. A restart replaces it.</summary>
    public abstract WatchableStore Store { get; }

    /// <summary>The prefix that the API adds to each key in <see cref="Store"/>.</summary>
    public virtual string Prefix => "";

    /// <summary>Receives the responses of the watches.</summary>
    public required SequentialHistory History { get; init; }

    public List<IWatchReader> Readers { get; } = [];

    public static void Fail(Law law, string message) => throw new BrokenException($"{law.Name}: {message}");

    public abstract Task OpenAsync();

    public abstract Task<Response> SendAsync(Request request);

    /// <summary>Grants a lease, and returns the ID that the API reports. Some APIs choose the ID themselves.</summary>
    public async Task<long> GrantAsync(StoreRunner runner, long seconds)
    {
        var granted = await runner.SendAsync(
            new LeaseGrantRequest(Id: 0, seconds), _ => SendAsync(new LeaseGrantRequest(++_leases, seconds)));
        return ((LeaseGrantResponse)granted).Id;
    }

    /// <summary>Sends one of many writes, in the cheapest way.</summary>
    public virtual Task<Response> SendInBurstAsync(Request request) => SendAsync(request);

    /// <summary>Sends a read to a store that is loaded from a new snapshot.</summary>
    public virtual Task<Response> ReadCopyAsync(Request request) =>
        Task.FromResult(Store.Copy(Store.Options).Send(request));

    /// <summary>Starts one of the watches of a step.</summary>
    public abstract Task WatchAsync(WatchRequest request, Step.Watch step);

    /// <inheritdoc cref="Step.Cache"/>
    public virtual Task CacheAsync(Model.KeyRange range) => Task.CompletedTask;

    /// <inheritdoc cref="Step.Cancel"/>
    public virtual async Task CancelAsync(Step.Cancel step)
    {
        Readers.RemoveAll(reader => reader.HasEnded);
        foreach (var reader in step.Select(Readers))
        {
            await reader.CloseAsync();
        }
    }

    /// <summary>Breaks the connections. Without a network, the readers resume their watches themselves.</summary>
    public virtual async Task DisconnectAsync()
    {
        foreach (var reader in Readers.Where(reader => !reader.HasEnded))
        {
            await reader.ResumeAsync();
        }
    }

    /// <inheritdoc cref="Step.Restart"/>
    public abstract Task RestartAsync();

    /// <inheritdoc cref="Step.Wait"/>
    public abstract Task WaitAsync(int seconds);

    /// <summary>Called when both the target and the model have executed a request.</summary>
    public virtual Task AfterRequestAsync() => Task.CompletedTask;

    /// <summary>Checks the store between two steps.</summary>
    public virtual void AfterStep() => BufferCheck.Check(Store, [.. Store.Streams], Fail);
}
