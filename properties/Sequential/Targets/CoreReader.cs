using Vigil.Model;
using Vigil.Sim.Suites;

namespace Vigil.Properties.Sequential.Targets;

/// <summary>Reads a stream of the core, and moves its watches to a new stream when it resumes.</summary>
internal sealed class CoreReader(Target target, ModelStore model, List<object> usedOptions, bool borrows) : IWatchReader
{
    public CoreStream Stream { get; private set; } = Open(target, model, borrows);

    public bool HasEnded => Stream.IsClosed;

    public void Create(WatchRequest request) => usedOptions.Add(Stream.Create(request));

    public Task<bool> ReadAsync() => Task.FromResult(Stream.Read());

    public Task RequestProgressAsync()
    {
        Stream.RequestProgress();
        return Task.CompletedTask;
    }

    public Task ResumeAsync()
    {
        var open = Stream.Watches.Select(one => one.Watch.Request with { StartRevision = one.Watch.Next }).ToList();
        Stream.Dispose();
        Stream = Open(target, model, borrows);
        open.ForEach(Create);
        return Task.CompletedTask;
    }

    public Task CloseAsync()
    {
        Stream.Dispose();
        return Task.CompletedTask;
    }

    private static CoreStream Open(Target target, ModelStore model, bool borrows) =>
        new(target.Store, model, borrows, Target.Fail) { OnWatch = target.History.StartWatch };
}
