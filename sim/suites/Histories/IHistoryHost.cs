using Vigil.Embedded;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Suites;

/// <summary>A store whose history can be replaced. Each fault ends when the store serves calls again.</summary>
internal interface IHistoryHost
{
    /// <summary>The ways in which a consumer can follow this store.</summary>
    IReadOnlyList<FollowerKind> Kinds { get; }

    /// <summary>The process in which consumers run. It may end at each fault.</summary>
    SimProcess Process { get; }

    /// <summary>Starts an empty store. The wall clocks of its later processes are ahead of the simulation's.</summary>
    Task StartAsync(TimeSpan clockLead);

    /// <summary>Makes calls that no fault affects.</summary>
    Task CallAsync(Func<VigilStore, Task> call);

    /// <summary>Follows the watched keys until the token is canceled.</summary>
    Task FollowAsync(HistoryConsumer consumer, CancellationToken stop);

    /// <summary>Whether an exception only tells a consumer that the store in its process was disposed.</summary>
    bool HasClosed(Exception failure);

    /// <summary>Keeps consumers from reaching the store, if they use a network.</summary>
    void Disconnect(bool isDisconnected);

    /// <summary>Saves a backup, and returns the fault that restores it with a <c>--bump-revision</c>, or 0.</summary>
    Task<Func<long, Task>> BackUpAsync();

    /// <summary>Copies the directories of the running store, and returns the fault that copies them back.</summary>
    Func<Task> Copy();

    /// <summary>Starts the store again without its directories.</summary>
    Task DeleteAsync();

    /// <summary>Stops or kills the store, and starts it again.</summary>
    Task RestartAsync();
}
